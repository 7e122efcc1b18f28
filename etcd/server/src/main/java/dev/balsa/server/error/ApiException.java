package dev.balsa.server.error;

/** Carries an error out of a step of a call. It has no stack trace, since clients cause it. */
public final class ApiException extends RuntimeException {
  private final ApiError error;

  public ApiException(ApiError error) {
    super(error.message(), null, false, false);
    this.error = error;
  }

  public ApiError error() {
    return error;
  }
}
