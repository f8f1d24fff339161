package kdrill;

/** The cluster did not start, or refused a request. */
public final class KdrillException extends RuntimeException {
    private static final long serialVersionUID = 1;

    KdrillException(String message) {
        super(message);
    }

    KdrillException(String message, Throwable cause) {
        super(message, cause);
    }
}
