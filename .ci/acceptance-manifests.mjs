// Validates Kubernetes manifests against the API schemas: node acceptance-manifests.mjs <FILE
// The schemas allow unknown fields, so each object tracks which of its fields the validator has read. A field that is never
// read is misspelled.
import { readFileSync } from "node:fs";
import { parseAllDocuments } from "yaml";

const unread = new Set();

function watched(value, path) {
  if (value === null || typeof value !== "object") return value;
  const copy = Array.isArray(value) ? [] : {};
  for (const [name, inner] of Object.entries(value)) {
    copy[name] = watched(inner, `${path}.${name}`);
    if (!Array.isArray(value)) unread.add(`${path}.${name}`);
  }
  return new Proxy(copy, {
    get(target, name) {
      unread.delete(`${path}.${String(name)}`);
      return target[name];
    },
  });
}

let wrong = 0;
for (const document of parseAllDocuments(readFileSync(0, "utf8"))) {
  const manifest = document.toJS();
  const { apiVersion, kind } = manifest;
  const type = (await import(`kubernetes-models/${apiVersion}/${kind}`))[kind];
  unread.clear();
  const problems = [];
  try {
    type.prototype.validate.call(watched(manifest, kind));
  } catch (error) {
    problems.push(error.message);
  }
  problems.push(...[...unread].map((field) => `there is no ${field}`));
  console.log(`${kind} ${manifest.metadata.name}: ${problems.length === 0 ? "fits" : problems.join("; ")}`);
  wrong += problems.length;
}
process.exit(wrong === 0 ? 0 : 1);
