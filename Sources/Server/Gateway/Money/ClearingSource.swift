public import Clearing
public import Environment

/// An acquirer or a bank that exchanges files with the gateway.
public struct ClearingSource: Hashable, Sendable {
    /// Of an acquirer, the name of its link.
    public let name: String
    public let isBank: Bool
    public let isLive: Bool
    public let folder: ClearingFolder

    public init(name: String, isBank: Bool, isLive: Bool, folder: ClearingFolder) {
        self.name = name
        self.isBank = isBank
        self.isLive = isLive
        self.folder = folder
    }
}

/// A node's way to the folders of its sources.
public struct ExchangeParts: Sendable {
    private let files: any FileExchange
    private let worker: any BlockingWorker
    private let loop: any NodeLoop

    /// - Parameter worker: for these folders alone, as a mount may hang.
    public init(files: any FileExchange, worker: any BlockingWorker, loop: any NodeLoop) {
        self.files = files
        self.worker = worker
        self.loop = loop
    }

    /// The result of `work` on the worker.
    func run<Value: Sendable>(_ work: @escaping @Sendable (any FileExchange) throws -> Value) async
        -> Result<Value, ClearingError>
    {
        await worker.run(on: loop) { [files] in
            Result { try work(files) }.mapError { ClearingError("\($0)") }
        }
    }
}
