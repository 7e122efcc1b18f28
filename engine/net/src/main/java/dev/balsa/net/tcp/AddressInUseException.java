package dev.balsa.net.tcp;

import java.net.BindException;

/** Thrown if another process is already listening on an address. */
public final class AddressInUseException extends BindException {
  private static final long serialVersionUID = 1;

  AddressInUseException(String message) {
    super(message);
  }
}
