package dev.balsa.net.tls;

import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.PublicKey;

/**
 * Reads signing keys from files of at most {@link TlsFiles#FILE_BYTES_MAX} bytes. Error messages
 * include the file name.
 */
public final class KeyFiles {
  private KeyFiles() {}

  /** Returns the entire file as a shared secret. */
  public static byte[] secret(Path file) throws CertificateFilesException {
    return CertificateContents.bytes(file);
  }

  /**
   * Returns the public key in a PEM file, or that of its first certificate. The algorithm is a JDK
   * standard name, such as RSA.
   */
  public static PublicKey publicKey(Path file, String algorithm) throws CertificateFilesException {
    return Pem.publicKey(file, CertificateContents.bytes(file), algorithm);
  }

  /**
   * Returns the private key in a PEM file (PKCS #8, PKCS #1, or SEC 1), using the algorithm and
   * curve of the given public key.
   */
  public static PrivateKey privateKey(Path file, PublicKey like) throws CertificateFilesException {
    return Pem.key(file, CertificateContents.bytes(file), like);
  }
}
