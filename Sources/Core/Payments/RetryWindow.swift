/// The time in which a request with the same idempotency key counts as a retry.
public enum RetryWindow {
    /// 24 hours are promised.
    public static let milliseconds: Int64 = 25 * 3600 * 1000
}
