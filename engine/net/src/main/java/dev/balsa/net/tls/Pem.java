package dev.balsa.net.tls;

import dev.balsa.core.Bytes;
import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CRL;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads and writes PEM-encoded certificates, private keys, and revocation lists. */
final class Pem {
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([A-Za-z0-9+/=\\s]*)-----END \\1-----");
  private static final String CERTIFICATE = "CERTIFICATE";
  private static final String CRL_LABEL = "X509 CRL";
  private static final String KEY = "PRIVATE KEY";

  private Pem() {}

  private static final class Block {
    private final String label;
    private final byte[] bytes;

    Block(String label, byte[] bytes) {
      this.label = label;
      this.bytes = bytes;
    }
  }

  private static List<Block> blocks(Path file, byte[] text) throws CertificateFilesException {
    List<Block> blocks = new ArrayList<>();
    Matcher matcher = BLOCK.matcher(new String(text, StandardCharsets.ISO_8859_1));
    while (matcher.find()) {
      try {
        blocks.add(new Block(matcher.group(1), Base64.getMimeDecoder().decode(matcher.group(2))));
      } catch (IllegalArgumentException e) {
        throw new CertificateFilesException(
            file
                + " contains a "
                + matcher.group(1)
                + " block with invalid Base64; regenerate the file",
            e);
      }
    }
    return blocks;
  }

  /** Returns the certificates in a file, in order. There must be at least one. */
  static List<X509Certificate> certificates(Path file, byte[] text)
      throws CertificateFilesException {
    List<X509Certificate> certificates = new ArrayList<>();
    for (Block block : blocks(file, text)) {
      if (block.label.equals(CERTIFICATE)) {
        try {
          certificates.add(
              (X509Certificate)
                  CertificateFactory.getInstance("X.509")
                      .generateCertificate(new ByteArrayInputStream(block.bytes)));
        } catch (GeneralSecurityException e) {
          throw new CertificateFilesException(file + " contains a malformed certificate: " + e, e);
        }
      }
    }
    if (certificates.isEmpty()) {
      throw new CertificateFilesException(
          file + " contains no certificate; expected PEM with BEGIN CERTIFICATE", null);
    }
    return certificates;
  }

  /** Returns the revocation lists in a file. There must be at least one. */
  static List<X509CRL> revoked(Path file, byte[] text) throws CertificateFilesException {
    List<X509CRL> lists = new ArrayList<>();
    // etcd reads revocation lists as DER.
    boolean isDer = text.length > 0 && text[0] == Der.SEQUENCE;
    for (Block block : isDer ? List.of(new Block(CRL_LABEL, text)) : blocks(file, text)) {
      if (block.label.equals(CRL_LABEL)) {
        try {
          CRL list =
              CertificateFactory.getInstance("X.509")
                  .generateCRL(new ByteArrayInputStream(block.bytes));
          lists.add((X509CRL) list);
        } catch (GeneralSecurityException e) {
          throw new CertificateFilesException(
              file + " contains a malformed revocation list: " + e, e);
        }
      }
    }
    if (lists.isEmpty()) {
      throw new CertificateFilesException(
          file + " contains no revocation list; expected PEM with BEGIN X509 CRL", null);
    }
    return lists;
  }

  /**
   * Returns the private key in a file.
   *
   * @param own the public key of the matching certificate
   */
  static PrivateKey key(Path file, byte[] text, PublicKey own) throws CertificateFilesException {
    String algorithm = own.getAlgorithm();
    for (Block block : blocks(file, text)) {
      if (block.label.matches("((RSA|EC|ED25519) )?" + KEY)) {
        try {
          return KeyFactory.getInstance(algorithm)
              .generatePrivate(new PKCS8EncodedKeySpec(pkcs8(block.bytes, own)));
        } catch (GeneralSecurityException e) {
          throw new CertificateFilesException(
              file + " contains no " + algorithm + " key, which the certificate requires", e);
        }
      }
      if (block.label.endsWith(KEY)) {
        throw new CertificateFilesException(
            file
                + " contains a key in the unsupported format "
                + block.label
                + "; convert it to unencrypted PKCS #8: openssl pkcs8 -topk8 -nocrypt "
                + "-in OLD -out NEW",
            null);
      }
    }
    throw new CertificateFilesException(
        file + " contains no private key; expected PEM with BEGIN PRIVATE KEY", null);
  }

  /**
   * Wraps a PKCS #1 or SEC 1 key in PKCS #8, using the algorithm identifier of its public key. As
   * in Go, the contents determine the format, and not the label.
   */
  private static byte[] pkcs8(byte[] key, PublicKey own) throws CertificateException {
    List<Der.Element> fields = Der.parse(Der.first(Bytes.wrap(key)).contents());
    return fields.size() > 1 && fields.get(1).tag() == Der.SEQUENCE
        ? key
        : Der.sequence(
            Der.integer(BigInteger.ZERO),
            Der.firstElement(own.getEncoded()),
            Der.of(Der.OCTET_STRING, key));
  }

  static PublicKey publicKey(Path file, byte[] text, String algorithm)
      throws CertificateFilesException {
    for (Block block : blocks(file, text)) {
      if (block.label.equals("PUBLIC KEY")) {
        try {
          return KeyFactory.getInstance(algorithm)
              .generatePublic(new X509EncodedKeySpec(block.bytes));
        } catch (GeneralSecurityException e) {
          throw new CertificateFilesException(
              file + " contains no public " + algorithm + " key", e);
        }
      }
    }
    return certificates(file, text).getFirst().getPublicKey();
  }

  static String certificate(byte[] bytes) {
    return text(CERTIFICATE, bytes);
  }

  static String revoked(byte[] bytes) {
    return text(CRL_LABEL, bytes);
  }

  static String key(byte[] bytes) {
    return text(KEY, bytes);
  }

  private static String text(String label, byte[] bytes) {
    String body =
        Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII)).encodeToString(bytes);
    return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
  }
}
