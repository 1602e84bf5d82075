// swift-tools-version: 6.2

import PackageDescription

// The layers are the folders of `Sources`, from the bottom up:
//
//   Core        values that take events and return directives: no clock, no chance, no `async`
//   System      loop, network, disk, cryptography and metrics of the machine
//   Server      the node: shards, payments, the API, its settings and pages
//   Simulation  the acquirer to try out, and whole clusters in virtual time
//   CLI         the command `sunny`
//
// A target imports targets of lower layers, and those that stand before it in its own. `layer`
// refuses another dependency, and the build an import that is not declared.

/// The settings of every target of ours: Swift 6 mode, explicit existentials, imports that are
/// private unless said otherwise, and `async` functions that stay on their caller's executor, so
/// that no await leaves the node's loop unseen. A warning is an error.
let strict: [SwiftSetting] = [
    .swiftLanguageMode(.v6),
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .enableUpcomingFeature("InternalImportsByDefault"),
    .enableUpcomingFeature("NonisolatedNonsendingByDefault"),
    .treatAllWarnings(as: .error),
]

/// For the one Swift importer of each C library: every unsafe use is written `unsafe`.
let strictMemory: [SwiftSetting] =
    strict + [.strictMemorySafety(), .treatWarning("StrictMemorySafety", as: .error)]

func room(
    _ name: String, _ dependencies: [Target.Dependency] = [], excluding files: [String] = [],
    settings: [SwiftSetting] = strict
) -> Target {
    .target(name: name, dependencies: dependencies, exclude: files, swiftSettings: settings)
}

/// The targets that stand below the next one.
var lower: Set<String> = []

/// The targets of a folder of `Sources`.
@MainActor
func layer(_ folder: String, _ targets: [Target]) -> [Target] {
    for target in targets {
        for case .byNameItem(let name, _) in target.dependencies where !lower.contains(name) {
            fatalError("\(folder)/\(target.name) may not import \(name)")
        }
        target.path = "Sources/\(folder)/\(target.name)"
        lower.insert(target.name)
    }
    return targets
}

func tests(of name: String, _ dependencies: [Target.Dependency] = []) -> Target {
    .testTarget(
        name: "\(name)Tests", dependencies: [.byName(name: name)] + dependencies,
        swiftSettings: strict)
}

let collections: [Target.Dependency] = [
    .product(name: "DequeModule", package: "swift-collections"),
    .product(name: "HeapModule", package: "swift-collections"),
]
let crypto: Target.Dependency = .product(name: "Crypto", package: "swift-crypto")
let grdb: Target.Dependency = .product(name: "GRDB", package: "GRDB.swift")
let sqlite: Target.Dependency = .product(name: "GRDBSQLite", package: "GRDB.swift")
let logging: Target.Dependency = .product(name: "Logging", package: "swift-log")
let hummingbird: Target.Dependency = .product(name: "Hummingbird", package: "hummingbird")
let hummingbirdCore: Target.Dependency = .product(
    name: "HummingbirdCore", package: "hummingbird")
let hummingbirdHTTP2: Target.Dependency = .product(
    name: "HummingbirdHTTP2", package: "hummingbird")
let httpTypes: Target.Dependency = .product(name: "HTTPTypes", package: "swift-http-types")
let nio: Target.Dependency = .product(name: "NIOCore", package: "swift-nio")
let nioPosix: Target.Dependency = .product(name: "NIOPosix", package: "swift-nio")
let nioSSL: Target.Dependency = .product(name: "NIOSSL", package: "swift-nio-ssl")
let nioTLS: Target.Dependency = .product(name: "NIOTLS", package: "swift-nio")
let nioHTTP1: Target.Dependency = .product(name: "NIOHTTP1", package: "swift-nio")
let nioEmbedded: Target.Dependency = .product(name: "NIOEmbedded", package: "swift-nio")
let lifecycle: Target.Dependency = .product(
    name: "ServiceLifecycle", package: "swift-service-lifecycle")
let yams: Target.Dependency = .product(name: "Yams", package: "Yams")
let histogram: Target.Dependency = .product(name: "Histogram", package: "hdrhistogram-swift")
let argumentParser: Target.Dependency = .product(
    name: "ArgumentParser", package: "swift-argument-parser")

let core = layer(
    "Core",
    [
        .target(name: "CChecksum"),
        room("Primitives", ["CChecksum"]),
        room("Payments", ["Primitives"]),
        room("Clearing", ["Primitives", "Payments"]),
        room("Raft", ["Primitives"]),
        room("Liveness", ["Primitives"]),
        room("Gossip", ["Primitives"] + collections),
        room("Linearizability", ["Primitives"]),
        room("Resilience", ["Primitives"]),
        room("ISO8583", ["Primitives"]),
        room("PeerWire", ["Primitives"]),
        room("Topology", ["Primitives"]),
        room("Renewal", ["Primitives"]),
        room("Keyring", ["Primitives"]),
        room("Routing", ["Primitives", "Payments"]),
        room("Risk", ["Primitives"]),
        room("Rules", ["Primitives"]),
    ])

let system = layer(
    "System",
    [
        // The roles that a node takes from outside: loop, network, disk, worker.
        room("Environment", ["Primitives"]),
        .systemLibrary(name: "CLibUV", pkgConfig: "libuv", providers: [.apt(["libuv1-dev"])]),
        room(
            "Transport", ["CLibUV", "Primitives", "Environment"] + collections,
            settings: strictMemory),
        .systemLibrary(name: "COpenSSL", pkgConfig: "openssl", providers: [.apt(["libssl-dev"])]),
        room(
            "NodeTLS", ["COpenSSL", "Primitives", "Environment", "Renewal"],
            settings: strictMemory),
        room("Journal", ["Primitives", "Environment", crypto]),
        .systemLibrary(name: "CFileRange"),
        room("StateStore", ["CFileRange", "Primitives", "Environment", grdb, sqlite]),
        .systemLibrary(name: "CCipher", pkgConfig: "openssl", providers: [.apt(["libssl-dev"])]),
        room(
            "Vault", ["CCipher", "Primitives", "Environment", "Keyring", crypto],
            settings: strictMemory),
        .systemLibrary(name: "CPKCS11", providers: [.apt(["libsofthsm2-dev"])]),
        room("HSM", ["CPKCS11", "Primitives", "Vault"], settings: strictMemory),
        room("PostQuantum", ["Primitives", "Environment", "NodeTLS", "Vault", crypto]),
        room("Telemetry", ["Primitives", logging]),
        .systemLibrary(name: "CXGBoost"),
        room("Boosting", ["CXGBoost", "Primitives", "Risk"], settings: strictMemory),
        .target(
            name: "CProcess",
            linkerSettings: [
                .unsafeFlags(["-Xlinker", "--wrap=free", "-Xlinker", "--wrap=realloc"])
            ]),
    ])

let server = layer(
    "Server",
    [
        room(
            "Cluster",
            [
                "Primitives", "Environment", "PeerWire", "Raft", "Liveness", "Gossip",
                "Topology", "Resilience", "Journal", "StateStore",
            ] + collections),
        room("Archive", ["Primitives", "Environment", "StateStore", "Cluster"]),
        room(
            "Gateway",
            [
                "Primitives", "Environment", "Payments", "Resilience", "ISO8583", "StateStore",
                "Vault", "Telemetry", "Cluster", "Clearing", "Archive", "Routing", "Risk", "Rules",
            ] + collections),
        .target(name: "CDocuments"),
        .target(name: "CWebAssets", sources: ["assets.c"]),
        room("WebAssets", ["CWebAssets"]),
        room(
            "MerchantAPI",
            [
                "Primitives", "Environment", "Payments", "Gateway", "Vault", "Telemetry",
                "CDocuments", "WebAssets", "Risk", "Rules",
            ], excluding: ["openapi.yaml"]),
        room(
            "Node",
            [
                "Primitives", "Environment", "Payments", "Raft", "Topology", "Journal",
                "StateStore", "Vault", "Telemetry", "Cluster", "Gateway", "MerchantAPI",
                "Resilience", "Keyring", "Clearing", "Archive", "Routing", "Risk", "Rules",
            ]),
        room("Signing", ["Primitives", "Environment", "PeerWire", "Renewal", "NodeTLS"]),
        room(
            "Ingress",
            [
                "Primitives", "Environment", "MerchantAPI", "Telemetry", "Vault", hummingbird,
                hummingbirdCore, hummingbirdHTTP2, httpTypes, nio, nioHTTP1, nioSSL, lifecycle,
                logging, "WebAssets",
            ]),
        room("Webhooks", ["Primitives", "Environment", nio, nioPosix, nioHTTP1, nioSSL]),

        room(
            "Settings",
            [
                "Primitives", "Environment", "Payments", "Vault", "Cluster", "Gateway",
                "MerchantAPI", "Node", "NodeTLS", "Topology", "Keyring", "Clearing", "Telemetry",
                "Webhooks", "Routing", "Risk", "Rules", yams,
            ]),
        room(
            "Remote",
            [
                "Primitives", "Environment", "Vault", "Telemetry", "Webhooks", "Settings", nio,
                nioPosix, nioHTTP1, nioSSL,
            ]),
        room(
            "AdminPages",
            [
                "Primitives", "Environment", "Payments", "Topology", "Renewal", "Resilience",
                "NodeTLS", "Vault", "Cluster", "Gateway", "MerchantAPI", "Node", "Settings",
                "Keyring", "Clearing", "Archive", "Telemetry", "Routing", "Risk", "Rules",
            ]),
    ])

let simulation = layer(
    "Simulation",
    [
        room("BackOffice", ["Primitives", "Environment", "Clearing", grdb]),
        room(
            "Acquirer",
            ["Primitives", "Environment", "ISO8583", "Payments", "Clearing", "BackOffice", grdb]),
        room("Bank", ["Primitives", "Environment", "Clearing", "BackOffice"]),
        room("Chaos", ["Primitives", "Settings"]),
        room("FraudLab", ["Payments", "Primitives", "Risk"]),
        room("CoreSimulator", ["Primitives", "Raft", "Liveness", "Linearizability"]),
        .systemLibrary(
            name: "CSQLite", pkgConfig: "sqlite3", providers: [.apt(["libsqlite3-dev"])]),
        room(
            "SQLiteDisk", ["CSQLite", "Primitives", "Environment"], settings: strictMemory),
        .target(name: "CSwiftHooks"),
        .target(name: "CFaults", exclude: ["library.txt"]),
        room(
            "Simulator",
            [
                "CSwiftHooks", "Primitives", "Environment", "Payments", "Linearizability",
                "ISO8583", "Topology", "Journal", "StateStore", "SQLiteDisk", "Vault", "Cluster",
                "Gateway", "MerchantAPI", "Acquirer", "Node", "Chaos", "Resilience", "Keyring",
                "Clearing", "BackOffice", "Bank", "Archive", "Telemetry", "Routing", "Risk",
                "Rules",
            ] + collections),
    ])

let commandLine = layer(
    "CLI",
    [
        room(
            "Reconciliation",
            ["ISO8583", "Payments", "Acquirer", "AdminPages", "Primitives", "Clearing", grdb]),
        .executableTarget(
            name: "sunny",
            dependencies: [
                "Primitives", "Environment", "Payments", "Raft", "Topology", "Transport",
                "Journal", "StateStore", "Vault", "Telemetry", "Cluster", "Gateway",
                "MerchantAPI", "Acquirer", "Node", "Simulator", "CoreSimulator",
                "Linearizability", "Ingress", "Settings", "AdminPages", "Reconciliation",
                "CProcess", "ISO8583", "PeerWire", "NodeTLS", "Renewal", "Signing",
                "Resilience", "Webhooks", "Chaos", "CFaults", "Keyring", "HSM", "PostQuantum",
                "Clearing", "BackOffice", "Bank", "Archive", "Remote", "WebAssets", "Routing",
                "Risk", "Rules", "Boosting", "FraudLab",
                logging, lifecycle, argumentParser, nio, nioPosix, nioSSL, nioTLS, histogram,
            ] + collections,
            swiftSettings: strict,
            // The program runs where no Swift is installed. Tests share all objects with it, and
            // have the runtime as a library.
            linkerSettings: [
                .unsafeFlags(["-static-stdlib"]),
                // Before the C library, whose `malloc` it replaces for the whole process.
                .linkedLibrary("mimalloc"),
                .linkedLibrary("CoreFoundation"), .linkedLibrary("_FoundationICU"),
                .linkedLibrary("_FoundationCShims"), .linkedLibrary("_FoundationCollections"),
            ]),
    ])

let package = Package(
    name: "sunny",
    products: [.executable(name: "sunny", targets: ["sunny"])],
    dependencies: [
        .package(url: "https://github.com/apple/swift-argument-parser", exact: "1.8.2"),
        .package(url: "https://github.com/apple/swift-collections", exact: "1.6.0"),
        .package(url: "https://github.com/apple/swift-crypto", exact: "4.5.2"),
        .package(url: "https://github.com/apple/swift-http-types", exact: "1.8.0", traits: []),
        .package(url: "https://github.com/apple/swift-log", exact: "1.16.2"),
        .package(url: "https://github.com/apple/swift-nio", exact: "2.101.2"),
        .package(url: "https://github.com/apple/swift-nio-ssl", exact: "2.37.6"),
        .package(url: "https://github.com/groue/GRDB.swift", exact: "7.10.0"),
        .package(url: "https://github.com/HdrHistogram/hdrhistogram-swift", exact: "0.2.0"),
        .package(
            url: "https://github.com/hummingbird-project/hummingbird", exact: "2.28.1",
            traits: []),
        .package(url: "https://github.com/jpsim/Yams", exact: "6.2.2"),
        .package(
            url: "https://github.com/swift-server/swift-service-lifecycle", exact: "2.13.0"),

        // What those depend on: the same everywhere, as `Package.resolved` is not kept.
        .package(url: "https://github.com/apple/swift-algorithms", exact: "1.2.1"),
        .package(url: "https://github.com/apple/swift-asn1", exact: "1.7.4"),
        .package(url: "https://github.com/apple/swift-async-algorithms", exact: "1.1.4"),
        .package(url: "https://github.com/apple/swift-atomics", exact: "1.3.0"),
        .package(url: "https://github.com/apple/swift-certificates", exact: "1.21.1"),
        .package(url: "https://github.com/apple/swift-configuration", exact: "1.4.0"),
        .package(url: "https://github.com/apple/swift-distributed-tracing", exact: "1.7.3"),
        .package(url: "https://github.com/apple/swift-http-structured-headers", exact: "1.7.0"),
        .package(url: "https://github.com/apple/swift-metrics", exact: "2.13.0"),
        .package(url: "https://github.com/apple/swift-nio-extras", exact: "1.35.2"),
        .package(url: "https://github.com/apple/swift-nio-http2", exact: "1.46.0"),
        .package(url: "https://github.com/apple/swift-nio-transport-services", exact: "1.28.0"),
        .package(url: "https://github.com/apple/swift-numerics", exact: "1.1.1"),
        .package(url: "https://github.com/apple/swift-service-context", exact: "1.5.1"),
        .package(url: "https://github.com/apple/swift-system", exact: "1.8.1"),
        .package(url: "https://github.com/swift-server/async-http-client", exact: "1.37.0"),
    ],
    targets: core + system + server + simulation + commandLine + [
        tests(of: "Primitives"),
        tests(of: "Payments", ["Primitives", "Clearing", "CAllocations"]),
        tests(of: "Liveness", ["Primitives", "ScriptKit"]),
        tests(of: "Gossip", ["Primitives", "ScriptKit"]),
        tests(of: "Linearizability", ["Primitives"]),
        tests(of: "Topology", ["Primitives"]),
        tests(of: "Renewal", ["Primitives", "ScriptKit"]),
        .target(name: "CAllocations", path: "Tests/CAllocations"),
        tests(
            of: "CoreSimulator",
            ["Primitives", "Raft", "Liveness", "Linearizability", "CAllocations"]),
        .target(name: "ScriptKit", path: "Tests/ScriptKit", swiftSettings: strict),
        tests(of: "Raft", ["Primitives", "ScriptKit"]),
        tests(of: "Resilience", ["Primitives"]),
        tests(of: "Routing", ["Primitives", "Payments"]),
        tests(of: "Risk", ["Primitives", "Boosting", "FraudLab", "CAllocations"]),
        tests(of: "Rules", ["Primitives"]),
        tests(of: "ISO8583", ["Primitives", "ScriptKit"]),
        .executableTarget(
            name: "CodecPipe", dependencies: ["ISO8583"], path: "Tests/CodecPipe",
            swiftSettings: strict),
        tests(of: "PeerWire", ["Primitives", "ScriptKit"]),
        tests(of: "Transport", ["Primitives", "Environment"]),
        tests(
            of: "NodeTLS",
            ["Primitives", "Environment", "Transport", "PeerWire", "Renewal", "CAllocations"]),
        tests(
            of: "Signing",
            ["Primitives", "Environment", "Transport", "PeerWire", "Renewal", "NodeTLS"]),
        tests(of: "Journal", ["Primitives", "Environment"]),
        tests(of: "StateStore", ["Primitives", "Environment", grdb]),
        tests(
            of: "SQLiteDisk", ["Primitives", "Environment", "StateStore", "Simulator", grdb]),
        tests(of: "Cluster", ["Primitives", "Environment", "StateStore"]),
        tests(of: "Keyring", ["Primitives"]),
        tests(of: "Vault", ["Primitives", "Environment", "Keyring", "PostQuantum", crypto]),
        tests(of: "PostQuantum", ["Primitives", "Environment", "NodeTLS"]),
        tests(of: "Telemetry", ["Primitives"]),
        tests(
            of: "Gateway",
            [
                "Primitives", "Environment", "Payments", "Cluster", "StateStore", "Vault", "Node",
                "Simulator", "Resilience", "ISO8583", "Routing", "Risk", "Rules", "CAllocations",
            ]),
        tests(of: "MerchantAPI", ["Primitives", "Environment", "Payments", "Gateway"]),
        tests(
            of: "Ingress",
            [
                "Primitives", "Environment", "Telemetry", "NodeTLS", "MerchantAPI", nio, nioPosix,
                nioTLS, nioHTTP1, nioSSL, nioEmbedded, logging,
            ]),
        tests(of: "Webhooks", ["Primitives", "Environment", nio, nioPosix, nioHTTP1]),
        tests(of: "Acquirer", ["Primitives", "Environment", "ISO8583", "Transport"]),
        tests(
            of: "Simulator",
            [
                "Primitives", "Environment", "Linearizability", "Raft", "Cluster", "PeerWire",
                "Journal", "StateStore",
            ]),
        tests(
            of: "Settings",
            [
                "Primitives", "Environment", "Payments", "Gateway", "MerchantAPI", "Node",
                "Cluster", "NodeTLS", "Topology",
            ]),
        tests(of: "Chaos", ["Primitives", "Settings"]),
        tests(
            of: "Reconciliation",
            ["Primitives", "Payments", "ISO8583", "Acquirer", "AdminPages"]),
        .testTarget(name: "TidyTests", swiftSettings: strict),
    ]
)
