package dev.balsa.server.comparison;

import dev.balsa.server.TextClient.Answer;
final class KnownDifferences {
final String version;
KnownDifferences(String version) { this.version = version; }
void excuse(String method, String request, Answer etcd, Answer balsa) {}
}
