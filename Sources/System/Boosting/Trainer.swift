import CXGBoost
import Glibc
public import Risk

public enum TrainingFailure: Error, Hashable, Sendable {
    /// With the loader's words.
    case noLibrary(String)
    case tooFewExamples(frauds: Int, goods: Int)
    case library(String)
    /// The trees cannot be read, or the walker's margins are not the library's.
    case unfaithful
}

/// Trains boosted trees with libxgboost, which is loaded here and nowhere linked: nodes score
/// without it.
@safe public struct Trainer {
    private let library: UnsafeMutableRawPointer

    /// Debian's name, then upstream's, which end in the major version.
    private static let libraryNames = [".0", ".3", ".2", ".1", ""].map { "libxgboost.so" + $0 }
    /// Margins of all trees.
    private static let prediction = """
        {"type": 1, "training": false, "iteration_begin": 0, "iteration_end": 0, \
        "strict_shape": false}
        """

    private static let treeCount = 100
    private static let parameters: KeyValuePairs<String, String> = [
        "objective": "binary:logistic", "eta": "0.1", "max_depth": "4", "min_child_weight": "1",
        // Features say much the same; each split chooses among some, which spreads the trust.
        "colsample_bynode": "0.3", "seed": "0",
        // The default of 256 bins blurs the rare large amounts, where fraud is.
        "tree_method": "hist", "max_bin": "1024",
        // A base margin of 0.
        "base_score": "0.5",
        // The same examples give the same model on every machine, and nodes keep their cores.
        "nthread": "1", "verbosity": "0",
    ]

    /// The library stays loaded: its threads' destructors outlive any use.
    ///
    /// - Parameter name: nil for the first of the usual names that is installed.
    public init(library name: String? = nil) throws(TrainingFailure) {
        var firstError: String?
        for name in name.map({ [$0] }) ?? Self.libraryNames {
            if let library = unsafe dlopen(name, RTLD_NOW | RTLD_LOCAL) {
                unsafe self.library = library
                return
            }
            if firstError == nil { firstError = unsafe String(cString: dlerror()) }
        }
        throw .noLibrary(firstError ?? "")
    }

    /// Trees whose margins equal the library's, to the bit, on all examples.
    public func train(_ examples: [Example]) throws(TrainingFailure) -> Forest {
        let (forest, margins) = try train(examples, predicting: examples)
        guard
            margins.elementsEqual(
                examples, by: { $0.bitPattern == forest.margin(of: $1.features).bitPattern })
        else { throw .unfaithful }
        return forest
    }

    /// The trees, and the library's own margins of `others`.
    public func train(
        _ examples: [Example], predicting others: [Example]
    ) throws(TrainingFailure) -> (forest: Forest, margins: [Float]) {
        let fraudCount = examples.count { $0.isFraud }
        guard min(fraudCount, examples.count - fraudCount) >= Example.classCountMin else {
            throw .tooFewExamples(frauds: fraudCount, goods: examples.count - fraudCount)
        }
        let free = try unsafe function("XGBoosterFree", SunnyBoosterFree.self)
        let create = try unsafe function("XGBoosterCreate", SunnyBoosterCreate.self)
        let set = try unsafe function("XGBoosterSetParam", SunnyBoosterSetParameter.self)
        let update = try unsafe function("XGBoosterUpdateOneIter", SunnyBoosterUpdate.self)
        // Empty columns would only thin out the features among which a split chooses.
        let width = examples.reduce(0) { max($0, $1.features.width) }
        return try unsafe withMatrix(of: examples, width) { matrix throws(TrainingFailure) in
            var booster: BoosterHandle? = nil
            try check(unsafe create([matrix], 1, &booster))
            defer { _ = unsafe free(booster) }
            for (name, value) in Self.parameters { try check(unsafe set(booster, name, value)) }
            for round in 0..<Self.treeCount {
                try check(unsafe update(booster, Int32(round), matrix))
            }
            guard let forest = Forest(dumps: try unsafe dumps(of: booster)) else {
                throw .unfaithful
            }
            return (forest, try unsafe margins(of: others, width, booster))
        }
    }

    private func dumps(of booster: BoosterHandle?) throws(TrainingFailure) -> [String] {
        let dump = try unsafe function("XGBoosterDumpModelEx", SunnyBoosterDump.self)
        var count: UInt64 = 0
        var texts: UnsafeMutablePointer<UnsafePointer<CChar>?>? = nil
        try check(unsafe dump(booster, "", 1, "text", &count, &texts))
        return (0..<Int(count)).map { unsafe texts?[$0].map { unsafe String(cString: $0) } ?? "" }
    }

    private func margins(
        of examples: [Example], _ width: Int, _ booster: BoosterHandle?
    ) throws(TrainingFailure) -> [Float] {
        let predict = try unsafe function("XGBoosterPredictFromDMatrix", SunnyBoosterPredict.self)
        return try unsafe withMatrix(of: examples, width) { matrix throws(TrainingFailure) in
            var shape: UnsafePointer<UInt64>? = nil
            var rank: UInt64 = 0
            var margins: UnsafePointer<Float>? = nil
            // The library owns shape and margins until the booster's next call.
            try check(unsafe predict(booster, matrix, Self.prediction, &shape, &rank, &margins))
            let count = unsafe UnsafeBufferPointer(start: shape, count: Int(rank)).reduce(1, &*)
            guard count == examples.count else { throw .unfaithful }
            return unsafe Array(UnsafeBufferPointer(start: margins, count: examples.count))
        }
    }

    private func withMatrix<Value>(
        of examples: [Example], _ width: Int,
        _ body: (DMatrixHandle?) throws(TrainingFailure) -> Value
    ) throws(TrainingFailure) -> Value {
        let free = try unsafe function("XGDMatrixFree", SunnyMatrixFree.self)
        let create = try unsafe function("XGDMatrixCreateFromMat", SunnyMatrixCreate.self)
        let set = try unsafe function("XGDMatrixSetInfoFromInterface", SunnyMatrixSetInfo.self)
        let (rows, columns) = (UInt64(examples.count), UInt64(width))
        let values = examples.flatMap { $0.features.values[..<width] }
        var matrix: DMatrixHandle? = nil
        try check(unsafe create(values, rows, columns, .nan, &matrix))
        defer { _ = unsafe free(matrix) }
        let labels: [Float] = examples.map { $0.isFraud ? 1 : 0 }
        // NumPy's array interface. The library copies the labels within the call.
        let status = unsafe labels.withUnsafeBufferPointer { buffer in
            let address = UInt(bitPattern: buffer.baseAddress)
            let interface = """
                {"data": [\(address), true], "shape": [\(rows)], "typestr": "<f4", "version": 3}
                """
            return unsafe set(matrix, "label", interface)
        }
        try check(status)
        return try unsafe body(matrix)
    }

    private func function<Function>(
        _ name: String, _ type: Function.Type
    ) throws(TrainingFailure) -> Function {
        guard let symbol = unsafe dlsym(library, name) else {
            throw .noLibrary("it has no function \(name)")
        }
        return unsafe unsafeBitCast(symbol, to: type)
    }

    private func check(_ status: Int32) throws(TrainingFailure) {
        guard status != 0 else { return }
        let last = try unsafe function("XGBGetLastError", SunnyLastError.self)
        let text = unsafe last().map { unsafe String(cString: $0) } ?? ""
        throw .library(String(text.prefix { $0 != "\n" }))
    }
}
