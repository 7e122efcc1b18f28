package dev.balsa.net.tls;

import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.PublicKey;

/**
 * Reads keys for signatures from files of at most {@link TlsFiles#FILE_BYTES_MAX} bytes. Errors
 * name the file.
 */
public final class KeyFiles {
  private KeyFiles() {}

  /** A shared secret: all bytes of the file. */
  public static byte[] secret(Path file) throws CertificateFilesException {
    return CertificateContents.bytes(file);
  }

  /**
   * The public key or the first certificate's key in a PEM file; the algorithm is the JDK's name,
   * such as RSA.
   */
  public static PublicKey publicKey(Path file, String algorithm) throws CertificateFilesException {
    return Pem.publicKey(file, CertificateContents.bytes(file), algorithm);
  }

  /**
   * The private key in a PEM file (PKCS #8, PKCS #1 or SEC 1), with the algorithm and curve of a
   * public key.
   */
  public static PrivateKey privateKey(Path file, PublicKey like) throws CertificateFilesException {
    return Pem.key(file, CertificateContents.bytes(file), like);
  }
}
