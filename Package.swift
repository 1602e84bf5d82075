// swift-tools-version: 6.2

import PackageDescription

// The layers are the folders of `Sources` (docs/internals/architecture.md). A target imports
// targets of lower layers, and those that stand before it in its own. `layer` refuses another
// dependency, and the build an import that is not declared.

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

/// For tests, and for code whose users would not wait a fifth longer without the optimizer
/// (docs/internals/decisions/code.md#builds). Such a module is checked once, and compiled into one
/// object, so that its files share the code that copies large values.
let unoptimized: [SwiftSetting] =
    strict + [
        .unsafeFlags(
            ["-Onone", "-no-emit-module-separately-wmo"]
                + [
                    "-enable-single-module-llvm-emission", "-disable-incremental-llvm-codegen",
                    "-disable-debugger-shadow-copies", "-sil-verify-none",
                ].flatMap { ["-Xfrontend", $0] }, .when(configuration: .release))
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

/// The linker's flags for CProcess/conformances.c. Linux has no stable ABI for the runtime's
/// records, so the index is only used with the runtime whose answers it was compared with.
func conformanceIndex() -> [String] {
    #if compiler(>=6.3.1) && compiler(<6.3.2) && arch(x86_64)
    let forms = ["", "Common", "WithExecutionContext"]
    #else
    let forms: [String] = []
    #endif
    return forms.flatMap { ["-Xlinker", "--wrap=swift_conformsToProtocol\($0)"] }
}

/// A program that runs where no Swift is installed. Tests share all objects with it, and have the
/// runtime as a library.
func program(_ name: String, _ dependencies: [Target.Dependency] = []) -> Target {
    .executableTarget(
        name: name, dependencies: dependencies, swiftSettings: strict,
        linkerSettings: [
            .unsafeFlags(["-static-stdlib"] + conformanceIndex()),
            // Before the C library, whose `malloc` it replaces for the whole process. By its file's
            // name, as the package for developers would bring another unwinder.
            .linkedLibrary(":libtcmalloc_minimal.so.4"),
            .linkedLibrary("CoreFoundation"), .linkedLibrary("_FoundationICU"),
            .linkedLibrary("_FoundationCShims"), .linkedLibrary("_FoundationCollections"),
        ])
}

/// The layers whose lines `make coverage` counts. Counters in the others would only slow it.
let counted: Set<String> =
    Context.environment["SUNNY_COVERAGE"] == nil ? [] : ["Core", "System", "Server"]

/// Relocated counters live in a mapped file, and so outlast a process that is killed.
let counters: SwiftSetting = .unsafeFlags([
    "-profile-generate", "-profile-coverage-mapping", "-Xllvm", "-runtime-counter-relocation",
])

/// The layer of each target that stands below the next one.
var layers: [String: String] = [:]

/// The targets of a folder of `Sources`.
@MainActor
func layer(_ folder: String, _ targets: [Target]) -> [Target] {
    for target in targets {
        for case .byNameItem(let name, _) in target.dependencies where layers[name] == nil {
            fatalError("\(folder)/\(target.name) may not import \(name)")
        }
        target.path = "Sources/\(folder)/\(target.name)"
        layers[target.name] = folder
        if counted.contains(folder), let settings = target.swiftSettings {
            target.swiftSettings = settings + [counters]
            target.linkerSettings =
                (target.linkerSettings ?? []) + [.unsafeFlags(["-profile-generate"])]
        }
    }
    return targets
}

/// The tests that a target has for `make test-long`.
enum LongTests {
    case none
    /// They leave the work to the product. Optimizing them would take longer than running them.
    case plain
    /// Their own code explores, fuzzes or counts allocations.
    case optimized
}

/// `make test-long` names the files of tests that have no long one. It optimizes none of them, and
/// compiles only the targets that it runs.
let firstTierFiles = Context.environment["SUNNY_FIRST_TIER"]?.split(separator: "\n")
var onlyInFirstTier: Set<String> = []

@MainActor
func tests(
    of name: String, _ dependencies: [Target.Dependency] = [], excluding files: [String] = [],
    long: LongTests = .none
) -> Target {
    guard let layer = layers[name] else { fatalError("no layer has a target \(name) to test") }
    if long == .none { onlyInFirstTier.insert("\(name)Tests") }
    let folder = "Tests/\(layer)/\(name)Tests"
    let leftOut = (firstTierFiles ?? []).filter { long == .optimized && $0.hasPrefix(folder + "/") }
    return .testTarget(
        name: "\(name)Tests", dependencies: [.byName(name: name)] + dependencies, path: folder,
        exclude: files + leftOut.map { String($0.dropFirst(folder.count + 1)) },
        swiftSettings: long == .optimized ? strict : unoptimized)
}

let deque: Target.Dependency = .product(name: "DequeModule", package: "swift-collections")
let heap: Target.Dependency = .product(name: "HeapModule", package: "swift-collections")
let crypto: Target.Dependency = .product(name: "Crypto", package: "swift-crypto")
let grdb: Target.Dependency = .product(name: "GRDB", package: "GRDB.swift")
let sqlite: Target.Dependency = .product(name: "GRDBSQLite", package: "GRDB.swift")
let logging: Target.Dependency = .product(name: "Logging", package: "swift-log")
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
let nioHTTP2: Target.Dependency = .product(name: "NIOHTTP2", package: "swift-nio-http2")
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
        room("Records", ["Payments", "Primitives"]),
        room("Billing", ["Payments", "Primitives", "Records"]),
        room("WebWire"),
        room("Connectors", ["Payments", "Primitives", "WebWire"]),
        room("ISO8583", ["Primitives"]),
        room("ISO8583Connector", ["Connectors", "ISO8583", "Payments", "Primitives", "WebWire"]),
        room("Clearing", ["Connectors", "ISO8583Connector", "Payments", "Primitives", crypto]),
        room("ISO20022", ["Clearing", "Connectors", "Payments", "Primitives"]),
        room("Raft", ["Primitives"]),
        room("Liveness", ["Primitives"]),
        room("Gossip", ["Primitives", heap]),
        room("Linearizability", ["Primitives"]),
        room("Resilience", ["Primitives"]),
        room("PeerWire", ["Primitives"]),
        room("Topology", ["Primitives"]),
        room("Accounting", ["Clearing", "Payments", "Primitives", "Topology"]),
        room("Renewal", ["Primitives"]),
        room("Keyring", ["Primitives"]),
        room("Routing", ["Payments", "Primitives"]),
        room("Risk", ["Primitives"]),
        room("Rules"),
        room("Firewall", ["Primitives"]),
        room("Lake", ["Primitives", "WebWire"]),
        room("Analytics", ["Lake", "Primitives", "WebWire"], settings: unoptimized),
        room("Law", ["Payments", "Primitives", "Rules"]),
        room("Sanctions", ["Primitives", "WebWire"]),
        room("CardText", ["Payments", "Primitives", "WebWire"]),
        room("Filings", ["Payments", "Primitives"]),
        room("Packs", ["Law", "Payments", "Primitives", "Records", "Sanctions", heap]),
        room(
            "AdyenConnector",
            ["Clearing", "Connectors", "Payments", "Primitives", "WebWire", crypto]),
        room("PixConnector", ["Connectors", "Payments", "Primitives", "WebWire"]),
        room("PaystackConnector", ["Connectors", "Payments", "Primitives", "WebWire", crypto]),
        room("StripeConnector", ["Connectors", "Payments", "Primitives", "WebWire", crypto]),
        room(
            "Moving",
            [
                "Billing", "Connectors", "Payments", "Primitives", "Records", "StripeConnector",
                "WebWire",
            ]),
    ])

let system = layer(
    "System",
    [
        // The roles that a node takes from outside: loop, network, disk, worker.
        room("Environment", ["Lake", "Primitives", "WebWire"]),
        .systemLibrary(name: "CLibUV", pkgConfig: "libuv", providers: [.apt(["libuv1-dev"])]),
        room(
            "Transport", ["CLibUV", "Environment", "Primitives", deque, heap],
            settings: strictMemory),
        .systemLibrary(name: "COpenSSL", pkgConfig: "openssl", providers: [.apt(["libssl-dev"])]),
        room(
            "NodeTLS", ["COpenSSL", "Environment", "Primitives", "Renewal"],
            settings: strictMemory),
        room("Journal", ["Environment", "Primitives", crypto]),
        .systemLibrary(name: "CFileRange"),
        room("StateStore", ["CFileRange", "Environment", "Primitives", grdb, sqlite]),
        .systemLibrary(name: "CCipher", pkgConfig: "openssl", providers: [.apt(["libssl-dev"])]),
        room(
            "Vault", ["CCipher", "Environment", "Keyring", "Primitives", crypto],
            settings: strictMemory),
        .systemLibrary(
            name: "CBlockCipher", pkgConfig: "openssl", providers: [.apt(["libssl-dev"])]),
        room("MAC", ["CBlockCipher", "ISO8583", "Primitives"], settings: strictMemory),
        .systemLibrary(name: "CPKCS11", providers: [.apt(["libsofthsm2-dev"])]),
        room(
            "HSM", ["CPKCS11", "Environment", "ISO8583", "Keyring", "MAC", "Primitives", "Vault"],
            settings: strictMemory),
        room("PostQuantum", ["Environment", "NodeTLS", "Primitives", "Vault", crypto]),
        room("Telemetry", ["Primitives"]),
        .systemLibrary(name: "CExpat", pkgConfig: "expat", providers: [.apt(["libexpat1-dev"])]),
        room(
            "BankFiles", ["CExpat", "Clearing", "ISO20022", "Primitives"], settings: strictMemory),
        .systemLibrary(name: "CZlib", pkgConfig: "zlib", providers: [.apt(["zlib1g-dev"])]),
        room("Gzip", ["CZlib", "Primitives"], settings: strictMemory),
        .systemLibrary(name: "CXGBoost"),
        room("Boosting", ["CXGBoost", "Risk"], settings: strictMemory),
        .systemLibrary(name: "CCurl"),
        room(
            "SMTP", ["CCurl", "Environment", "Primitives", "Transport", "WebWire"],
            settings: strictMemory),
        .systemLibrary(name: "CRNP"),
        room("OpenPGP", ["CRNP", "Environment", "Primitives"], settings: strictMemory),
        .systemLibrary(name: "CInspection"),
        room(
            "Inspection", ["CInspection", "Environment", "Primitives", "Telemetry"],
            settings: strictMemory),
        .systemLibrary(
            name: "CBigNumber", pkgConfig: "openssl", providers: [.apt(["libssl-dev"])]),
        room("Paillier", ["CBigNumber", "Primitives", crypto], settings: strictMemory),
        .systemLibrary(
            name: "CPublicKey", pkgConfig: "openssl", providers: [.apt(["libssl-dev"])]),
        room("Tokens", ["CPublicKey", "Environment", "WebWire", crypto], settings: strictMemory),
        .target(
            name: "CProcess",
            linkerSettings: [
                .unsafeFlags(
                    ["malloc", "free", "realloc"].flatMap { ["-Xlinker", "--wrap=\($0)"] })
            ]),
        room("HTTPClient", ["WebWire", nio, nioHTTP1, nioPosix, nioSSL, nioTLS]),
    ])

let server = layer(
    "Server",
    [
        room("ConfigText", [yams]),
        .target(
            name: "CRulePacks",
            exclude: ["eea.yaml", "uk.yaml", "india.yaml", "us.yaml", "schemes.yaml"]),
        .target(
            name: "CDialects",
            exclude: [
                "sunny.yaml", "iso1987.yaml", "iso1987-bcd.yaml", "iso1993.yaml",
            ]),
        room(
            "Dialects",
            ["CDialects", "ConfigText", "ISO8583", "Payments", "Primitives", crypto],
            settings: unoptimized),
        room(
            "Cluster",
            [
                "Environment", "Gossip", "Journal", "Liveness", "PeerWire", "Primitives", "Raft",
                "Resilience", "StateStore", "Topology", deque,
            ]),
        room("Archive", ["Cluster", "Environment", "Primitives", "StateStore"]),
        room(
            "Requests",
            [
                "Environment", "Payments", "Primitives", "Records", "Risk", "Rules", "Telemetry",
                "Vault",
            ]),
        room(
            "Links",
            [
                "Cluster", "Connectors", "Environment", "MAC", "Payments", "Primitives",
                "Requests", "Resilience", "Routing", "Telemetry", "Vault", "WebWire",
            ]),
        room(
            "Gateway",
            [
                "Archive", "Clearing", "Cluster", "Connectors", "Environment", "ISO20022", "Law",
                "Links", "Packs", "Payments", "Primitives", "Records", "Requests", "Resilience",
                "Risk", "Routing", "Rules", "StateStore", "Telemetry", "Topology", "Vault", deque,
            ]),
        room(
            "Queries",
            [
                "Clearing", "Cluster", "Environment", "Gateway", "Payments", "Primitives",
                "Records", "StateStore", "Topology", "Vault",
            ]),
        room(
            "Treasury",
            [
                "BankFiles", "Clearing", "Cluster", "Connectors", "Environment", "Gateway",
                "ISO20022", "Links", "Payments", "Primitives", "Records", "StateStore", "Topology",
                "WebWire",
            ]),
        room(
            "Setups",
            [
                "Cluster", "Connectors", "Environment", "Gateway", "Links", "Payments",
                "Primitives", "Records", "Risk", "Routing", "Vault",
            ]),
        room(
            "Invoicing",
            [
                "Billing", "Clearing", "Cluster", "Environment", "Gateway", "Payments",
                "Primitives", "Records", "StateStore", "Telemetry", "Topology", "Treasury", "Vault",
                "WebWire",
            ]),
        room(
            "Mailing",
            [
                "Cluster", "Environment", "Gateway", "ISO20022", "Links", "Payments", "Primitives",
                "Records", "StateStore", "Telemetry", deque,
            ]),
        room(
            "Deliveries",
            [
                "Cluster", "Environment", "Gateway", "Payments", "Primitives", "Records",
                "StateStore", "Telemetry", "Vault",
            ]),
        room(
            "Insight",
            [
                "Accounting", "Clearing", "Cluster", "Environment", "Filings", "Gateway", "Lake",
                "Links", "Packs", "Payments", "Primitives", "Queries", "Records", "Risk",
                "StateStore", "Topology", "Treasury",
            ]),
        room(
            "Lifecycle",
            [
                "Clearing", "Cluster", "Environment", "Gateway", "Law", "Links", "Packs",
                "Payments", "Primitives", "Records", "Risk", "StateStore", "Topology", "Vault",
            ]),
        room(
            "Recovery",
            [
                "Archive", "Clearing", "Cluster", "Connectors", "Environment", "Gateway", "Journal",
                "Keyring", "Lifecycle", "Links", "Packs", "Payments", "Primitives", "Raft",
                "Records", "Risk", "StateStore", "Topology", "Vault",
            ]),
        room(
            "StoredCards",
            [
                "Cluster", "Connectors", "Environment", "Gateway", "Links", "Payments",
                "Primitives", "Records", "StateStore", "Topology",
            ]),
        room(
            "Mover",
            [
                "Billing", "Cluster", "Connectors", "Environment", "Gateway", "Invoicing", "Links",
                "Moving", "Payments", "Primitives", "Records", "StateStore", "StripeConnector",
                "Vault", "WebWire",
            ]),
        room(
            "CardFiles",
            [
                "CardText", "Cluster", "Environment", "Gateway", "Links", "Payments", "Primitives",
                "Records", "StateStore", "StoredCards", "Topology", "Vault", crypto,
            ]),
        .target(name: "CDocuments", sources: ["document.c"]),
        .target(name: "CWebAssets", sources: ["assets.c"]),
        room("WebAssets", ["CWebAssets"]),
        room(
            "MerchantAPI",
            [
                "CDocuments", "Environment", "Firewall", "Payments", "Primitives", "Records",
                "Requests", "Risk", "Rules", "Telemetry", "Vault", "WebAssets", "WebWire",
            ], excluding: ["openapi"]),
        .target(name: "CLanguages", sources: ["languages.c"]),
        room(
            "PayerPages",
            [
                "CLanguages", "Environment", "MerchantAPI", "Payments", "Primitives", "Records",
                "Requests", "Risk", "Vault", "WebAssets", "WebWire",
            ], excluding: ["Languages"]),
        room("EdgeWire", ["Firewall", "MerchantAPI", "Primitives", "Vault"]),
        room(
            "ISO8583Link",
            [
                "Cluster", "Connectors", "Environment", "ISO8583", "ISO8583Connector", "Links",
                "MAC", "Payments", "Primitives", "Resilience",
            ]),
        room(
            "MerchantConsole",
            [
                "Analytics", "Environment", "Firewall", "Lake", "Law", "MerchantAPI",
                "Payments",
                "Primitives", "Records", "Requests", "Risk", "Rules", "Vault", "WebAssets",
                "WebWire",
            ], settings: unoptimized),
        room(
            "WebLink",
            [
                "Cluster", "Connectors", "Environment", "Links", "Payments", "Primitives",
                "Resilience", "WebWire",
            ]),
        room(
            "DebitLink",
            ["Connectors", "Environment", "ISO20022", "Links", "Payments", "Primitives"]),
        room(
            "Node",
            [
                "Accounting", "AdyenConnector", "Archive", "CardFiles", "Clearing", "Cluster",
                "Connectors", "DebitLink", "Deliveries", "Mailing", "Dialects", "EdgeWire",
                "Environment",
                "Firewall", "Gateway", "ISO8583", "ISO8583Connector", "ISO8583Link", "Insight",
                "Invoicing", "Journal", "Keyring", "Law", "Lifecycle", "Links", "MerchantAPI",
                "MerchantConsole", "Mover", "Packs", "PayerPages", "Payments", "PaystackConnector",
                "PixConnector", "Primitives", "Queries", "Raft", "Records", "Recovery", "Sanctions",
                "Setups", "StateStore", "StoredCards", "StripeConnector", "Telemetry", "Topology",
                "Treasury", "Vault", "WebLink", "WebWire",
            ]),
        room("Signing", ["Environment", "NodeTLS", "PeerWire", "Primitives", "Renewal"]),
        room(
            "Edge",
            [
                "EdgeWire", "Environment", "Firewall", "MerchantAPI", "MerchantConsole",
                "PayerPages", "Primitives", "Resilience", "Telemetry", "Vault",
            ]),
        room("AdminWire"),
        room(
            "Ingress",
            [
                "AdminWire", "Edge", "Environment", "Gzip", "MerchantAPI", "MerchantConsole",
                "Primitives",
                "Telemetry", "Vault", "WebAssets", httpTypes, hummingbirdCore, hummingbirdHTTP2,
                logging, nio, nioHTTP1, nioHTTP2, nioPosix, nioSSL, nioTLS, lifecycle,
            ]),
        room("Webhooks", ["Environment", "HTTPClient", "Primitives", "WebWire"]),
        room(
            "Settings",
            [
                "CRulePacks", "Clearing", "Cluster", "ConfigText", "Connectors", "DebitLink",
                "Dialects", "Environment", "Firewall", "Gateway", "ISO20022", "ISO8583",
                "ISO8583Link", "Keyring", "Law", "Links", "MAC", "MerchantAPI", "Node", "NodeTLS",
                "Payments", "Primitives", "Records", "Routing", "SMTP", "Telemetry", "Topology",
                "Vault",
                "WebWire",
            ], settings: unoptimized),
        room(
            "Remote",
            [
                "ConfigText", "Environment", "HTTPClient", "Lake", "Primitives", "Telemetry",
                "Vault", "WebWire",
            ]),
        room(
            "Admin",
            [
                "Accounting", "AdminWire", "Archive", "CardFiles", "CardText", "Clearing",
                "Cluster", "ConfigText", "Connectors", "Environment", "Filings", "Firewall",
                "Gateway", "ISO8583Connector", "Insight", "Keyring", "Law", "Lifecycle", "Links",
                "MerchantAPI", "MerchantConsole", "Node", "NodeTLS", "Packs", "Paillier",
                "Payments", "Primitives", "Records", "Recovery", "Renewal", "Requests",
                "Resilience", "Risk", "Routing", "Settings", "Telemetry", "Topology", "Treasury",
                "Vault", "WebWire",
            ], settings: unoptimized),
    ])

let simulation = layer(
    "Simulation",
    [
        room("BackOffice", ["Clearing", "Environment", "Primitives", grdb]),
        room(
            "Acquirer",
            [
                "BackOffice", "Clearing", "Dialects", "Environment", "ISO8583", "MAC", "Payments",
                "Primitives", grdb, sqlite,
            ]),
        room("Chaos", ["ConfigText", "Primitives"], settings: unoptimized),
        room("FraudLab", ["Payments", "Primitives", "Risk"]),
        room("CoreSimulator", ["Linearizability", "Liveness", "Primitives", "Raft"]),
        .systemLibrary(
            name: "CSQLite", pkgConfig: "sqlite3", providers: [.apt(["libsqlite3-dev"])]),
        room("SQLiteDisk", ["CSQLite", "Environment", "Primitives"], settings: strictMemory),
        .target(name: "CSwiftHooks"),
        .target(name: "CFaults", exclude: ["library.txt"]),
        room(
            "Processors",
            [
                "Acquirer", "ConfigText", "ISO8583", "Payments", "Primitives", "Vault", "WebWire",
                crypto,
            ]),
        room(
            "Bank",
            [
                "Acquirer", "BackOffice", "BankFiles", "Clearing", "Connectors", "Environment",
                "ISO20022", "Payments", "Primitives", "Processors", "WebWire",
            ]),
        room(
            "ProcessorHost",
            [
                "Acquirer", "BackOffice", "Bank", "Clearing", "Environment", "ISO8583", "Payments",
                "Primitives", "Processors", "WebWire", deque, grdb,
            ]),
        room(
            "Simulator",
            [
                "Accounting", "Acquirer", "AdyenConnector", "Archive", "BackOffice", "Bank",
                "CSwiftHooks", "CardFiles", "CardText", "Chaos", "Clearing", "Cluster",
                "Connectors", "DebitLink", "Dialects", "Edge", "EdgeWire", "Environment",
                "Firewall", "Gateway", "ISO20022", "ISO8583", "ISO8583Connector", "Insight",
                "Keyring", "Lake", "Law", "Lifecycle", "Linearizability", "Links", "MAC",
                "MerchantAPI", "Node", "Packs", "Paillier", "Payments", "PaystackConnector",
                "PixConnector", "Primitives", "ProcessorHost", "Processors", "Records", "Recovery",
                "Resilience", "Risk", "Routing", "SQLiteDisk", "Sanctions", "Settings",
                "StateStore", "StripeConnector", "Telemetry", "Topology", "Treasury", "Vault",
                "WebWire", deque, heap,
            ]),
    ])

let commandLine = layer(
    "CLI",
    [
        room(
            "Reconciliation",
            [
                "Acquirer", "Admin", "Clearing", "Connectors", "ISO8583", "ISO8583Connector",
                "Payments", "Primitives", grdb,
            ]),
        room(
            "CommandKit",
            [
                "Accounting", "Admin", "Archive", "Bank", "CProcess", "Chaos", "Clearing",
                "Cluster", "ConfigText", "Connectors", "Dialects", "Environment", "HSM",
                "HTTPClient", "ISO8583", "ISO8583Link", "Journal", "Keyring", "Lake", "Links",
                "MAC", "Node", "NodeTLS", "Payments", "PeerWire", "Primitives", "ProcessorHost",
                "Processors", "Records", "Remote", "Renewal", "Routing", "Settings", "StateStore",
                "Telemetry", "Topology", "Transport", "Vault", "WebWire", argumentParser, logging,
                nio, nioPosix, nioSSL,
            ], settings: unoptimized),
        room(
            "Evidence",
            [
                "Admin", "Archive", "Cluster", "CommandKit", "ConfigText", "Links", "MerchantAPI",
                "Node", "Primitives", "Recovery", "Settings", "Transport", argumentParser,
            ], settings: unoptimized),
        room(
            "BatchCommands",
            [
                "Accounting", "Acquirer", "Admin", "BankFiles", "Boosting", "CardFiles", "CardText",
                "Clearing", "CommandKit", "ConfigText", "Connectors", "Environment", "Filings",
                "FraudLab", "Gateway", "Insight", "Journal", "Lake", "Law", "Node", "NodeTLS",
                "Packs", "Paillier", "Payments", "Primitives", "Reconciliation", "Records",
                "Recovery", "Remote", "Requests", "Risk", "Routing", "Sanctions", "Settings",
                "Telemetry", "Topology", "Treasury", "Vault", "WebWire", argumentParser, logging,
            ]),
        room(
            "Commands",
            [
                "Acquirer", "Admin", "AdminWire", "Archive", "BackOffice", "Bank", "BatchCommands",
                "Clearing", "Cluster", "CommandKit", "ConfigText", "Connectors", "Dialects",
                "Environment", "Evidence", "Firewall", "Gateway", "HSM", "HTTPClient", "ISO8583",
                "ISO8583Link", "Ingress", "Journal", "Keyring", "Lifecycle", "Links", "MAC",
                "MerchantAPI", "MerchantConsole", "Node", "NodeTLS", "OpenPGP", "Payments",
                "PostQuantum", "Primitives", "ProcessorHost", "Processors", "Records", "Recovery",
                "Renewal", "Requests", "Rules", "Settings", "Signing", "StateStore", "Telemetry",
                "Tokens", "Topology", "Transport", "Vault", "WebLink", "WebWire", argumentParser,
                logging,
            ], settings: unoptimized),
        room(
            "Daemon",
            [
                "Admin", "Archive", "Cluster", "CommandKit", "ConfigText", "Connectors", "Edge",
                "Environment", "Evidence", "Gateway", "HSM", "HTTPClient", "ISO8583", "ISO8583Link",
                "Ingress", "Insight", "Inspection", "Journal", "Keyring", "Lake", "Links", "MAC",
                "MerchantAPI", "MerchantConsole", "Node", "NodeTLS", "OpenPGP", "Packs",
                "PayerPages", "Payments",
                "PostQuantum", "Primitives", "Records", "Remote", "Renewal", "Resilience", "SMTP",
                "Settings", "Signing", "StateStore", "Telemetry", "Tokens", "Topology", "Transport",
                "Vault", "WebWire", "Webhooks", argumentParser, logging, lifecycle,
            ], settings: unoptimized),
        room(
            "OperatorConsole",
            [
                "Accounting", "Admin", "Chaos", "CommandKit", "ConfigText", "Environment",
                "Ingress", "MerchantConsole", "NodeTLS", "Payments", "Primitives", "Records",
                "Settings", "Tokens", "Transport", "Vault", "WebAssets", "Webhooks", argumentParser,
                logging,
            ], settings: unoptimized),
        program(
            "sunny",
            ["CommandKit", "Commands", "ConfigText", "Daemon", "OperatorConsole", argumentParser]),
        room(
            "Bench",
            [
                "Admin", "Cluster", "CommandKit", "ConfigText", "Connectors", "CoreSimulator",
                "Dialects", "Environment", "HSM", "ISO8583", "ISO8583Connector", "Ingress",
                "Journal", "Keyring", "Lake", "MerchantConsole", "Node", "NodeTLS", "Payments",
                "PeerWire", "PostQuantum", "Primitives", "ProcessorHost", "Raft", "Remote",
                "Settings", "Simulator", "StateStore", "Transport", "Vault", argumentParser, deque,
                histogram, nio, nioHTTP1, nioPosix, nioSSL, nioTLS,
            ]),
        room(
            "Laboratory",
            [
                "Admin", "CFaults", "Chaos", "Clearing", "Cluster", "CommandKit", "ConfigText",
                "CoreSimulator", "Dialects", "Environment", "Gateway", "ISO8583",
                "Linearizability", "MerchantAPI", "Node", "Payments", "Primitives", "ProcessorHost",
                "Records", "Simulator", "StateStore", "Topology", "Vault", argumentParser, heap,
            ], settings: unoptimized),
        program(
            "sunny-lab",
            ["Bench", "Commands", "Daemon", "Laboratory", "OperatorConsole", argumentParser]),
    ])

/// SwiftPM warns of a pinned package that no target uses. So one test target uses a product of
/// each, on a platform that does not exist: nothing more is built or linked.
let pinnedOnly = [
    ("Algorithms", "swift-algorithms"), ("SwiftASN1", "swift-asn1"), ("Atomics", "swift-atomics"),
    ("X509", "swift-certificates"),
    ("RawStructuredFieldValues", "swift-http-structured-headers"), ("Metrics", "swift-metrics"),
    ("NIOExtras", "swift-nio-extras"), ("NIOTransportServices", "swift-nio-transport-services"),
    ("RealModule", "swift-numerics"),
    ("SystemPackage", "swift-system"), ("Pins", "pins"),
].map {
    Target.Dependency.product(name: $0, package: $1, condition: .when(platforms: [.custom("none")]))
}

let package = Package(
    name: "sunny",
    products: [
        .executable(name: "sunny", targets: ["sunny"]),
        .executable(name: "sunny-lab", targets: ["sunny-lab"]),
    ],
    dependencies: [
        .package(url: "https://github.com/apple/swift-argument-parser", exact: "1.8.2"),
        .package(url: "https://github.com/apple/swift-collections", exact: "1.6.0"),
        .package(url: "https://github.com/apple/swift-crypto", exact: "4.5.2"),
        .package(url: "https://github.com/apple/swift-http-types", exact: "1.8.0", traits: []),
        .package(url: "https://github.com/apple/swift-log", exact: "1.16.2"),
        .package(url: "https://github.com/apple/swift-nio", exact: "2.101.2"),
        .package(url: "https://github.com/apple/swift-nio-http2", exact: "1.46.0"),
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
        .package(url: "https://github.com/apple/swift-http-structured-headers", exact: "1.7.0"),
        .package(url: "https://github.com/apple/swift-metrics", exact: "2.13.0"),
        .package(url: "https://github.com/apple/swift-nio-extras", exact: "1.35.2"),
        .package(url: "https://github.com/apple/swift-nio-transport-services", exact: "1.28.0"),
        .package(url: "https://github.com/apple/swift-numerics", exact: "1.1.1"),
        .package(url: "https://github.com/apple/swift-system", exact: "1.8.1"),
        .package(url: "https://github.com/swift-server/async-http-client", exact: "1.37.0"),
        .package(path: "Packaging/pins"),
    ],
    targets: core + system + server + simulation + commandLine + [
        tests(of: "Primitives"),
        tests(
            of: "Payments", ["CAllocations", "Clearing", "Connectors", "Primitives", "Records"],
            excluding: ["Golden"], long: .optimized),
        tests(of: "Liveness", ["Primitives", "ScriptKit"], long: .optimized),
        tests(of: "Gossip", ["Primitives", "ScriptKit"], long: .optimized),
        tests(of: "Linearizability", ["Primitives"], long: .plain),
        tests(of: "Topology", ["Primitives"], long: .plain),
        tests(of: "Renewal", ["Primitives", "ScriptKit"]),
        .target(
            name: "CAllocations", path: "Tests/CAllocations",
            linkerSettings: [.linkedLibrary("mimalloc")]),
        tests(
            of: "CoreSimulator", ["CAllocations", "Linearizability", "Primitives", "Raft"],
            long: .optimized),
        .target(name: "ScriptKit", path: "Tests/ScriptKit", swiftSettings: strict),
        tests(of: "Raft", ["Primitives", "ScriptKit"], long: .optimized),
        tests(of: "Resilience", ["Primitives"], long: .optimized),
        tests(
            of: "Billing",
            ["Connectors", "Moving", "Payments", "Primitives", "Records", "WebWire"]),
        tests(of: "Moving", ["Payments", "Primitives", "Records", "WebWire"]),
        tests(of: "Routing", ["Payments", "Primitives"]),
        tests(
            of: "Risk", ["Boosting", "CAllocations", "FraudLab", "Primitives"], long: .optimized),
        tests(of: "Lake", ["Environment", "Primitives", "Remote"]),
        tests(of: "Analytics", ["Lake", "Primitives", "WebWire"]),
        tests(of: "Paillier", ["Primitives"]),
        tests(of: "EdgeWire", ["Firewall", "MerchantAPI", "Primitives", "Vault"]),
        tests(of: "Rules", ["Primitives"]),
        tests(of: "Firewall", ["Primitives"]),
        tests(
            of: "Tokens", ["Environment", "WebWire"]),
        tests(of: "Law", ["ConfigText", "Payments", "Primitives", "Settings"]),
        tests(of: "Sanctions", ["Primitives", "Vault"]),
        tests(of: "CardText", ["Payments", "Primitives"]),
        tests(of: "Filings", ["Payments", "Primitives"]),
        tests(of: "Packs", ["CAllocations", "Payments", "Primitives", "Vault"], long: .plain),
        tests(of: "ISO8583", ["Dialects", "Primitives", "ScriptKit"], long: .optimized),
        .executableTarget(
            name: "CodecPipe", dependencies: ["Dialects", "ISO8583"], path: "Tests/CodecPipe",
            swiftSettings: strict),
        tests(of: "PeerWire", ["Primitives", "ScriptKit"]),
        tests(of: "Transport", ["Environment", "Primitives"]),
        tests(
            of: "NodeTLS", ["CAllocations", "Environment", "Primitives", "Renewal", "Transport"]),
        tests(of: "Signing", ["Environment", "NodeTLS", "Primitives", "Renewal", "Transport"]),
        tests(of: "Journal", ["Environment", "Primitives"], long: .optimized),
        tests(of: "StateStore", ["Primitives", grdb]),
        tests(
            of: "SQLiteDisk", ["Environment", "Primitives", "Simulator", "StateStore", grdb],
            long: .plain),
        tests(of: "Cluster", ["Environment", "Primitives", "StateStore"]),
        tests(of: "Keyring", ["Primitives"]),
        tests(of: "Vault", ["Environment", "Keyring", "PostQuantum", "Primitives", crypto]),
        tests(of: "PostQuantum", ["Environment", "NodeTLS", "Primitives"]),
        tests(
            of: "ISO8583Link",
            [
                "Connectors", "Dialects", "Environment", "ISO8583", "ISO8583Connector", "Links",
                "MAC", "Payments", "Primitives", "Simulator", "Telemetry",
            ]),
        tests(of: "SMTP", ["Environment", "Primitives"]),
        tests(of: "MAC", ["ISO8583", "Primitives"]),
        tests(of: "Telemetry", ["Primitives"]),
        tests(
            of: "Gateway",
            [
                "Accounting", "Archive", "CAllocations", "CardFiles", "CardText", "Clearing",
                "Cluster", "Connectors", "Deliveries", "Mailing", "Dialects", "Environment",
                "FraudLab",
                "ISO8583", "Insight", "Keyring", "Law", "Lifecycle", "Links", "Node", "Packs",
                "Payments", "Primitives", "Queries", "Records", "Recovery", "Requests",
                "Resilience", "Risk", "Rules", "Simulator", "StateStore", "StoredCards", "Topology",
                "Treasury", "Vault",
            ], excluding: ["Golden"], long: .plain),
        tests(
            of: "MerchantAPI",
            [
                "Environment", "Firewall", "PayerPages", "Payments", "Primitives", "Records",
                "Requests", "Telemetry", "Tokens", "WebWire",
            ]),
        tests(
            of: "Ingress",
            [
                "Environment", "Gzip", "MerchantAPI", "NodeTLS", "Primitives", "Telemetry", logging,
                nio, nioEmbedded, nioHTTP1, nioPosix, nioSSL, nioTLS,
            ]),
        tests(of: "Webhooks", ["Environment", "Primitives", nio, nioHTTP1, nioPosix]),
        tests(
            of: "Acquirer",
            [
                "Dialects", "Environment", "ISO8583", "MAC", "Primitives", "Transport",
            ]),
        tests(
            of: "Simulator",
            [
                "Chaos", "Cluster", "Connectors", "Dialects", "EdgeWire", "Environment", "Gateway",
                "ISO8583", "Journal", "Linearizability", "Links", "MerchantAPI", "Node", "Payments",
                "PeerWire", "Primitives", "Raft", "Records", "StateStore", "Vault",
            ], long: .plain),
        tests(
            of: "Settings",
            [
                "Cluster", "ConfigText", "Connectors", "Environment", "Gateway", "Links",
                "MerchantAPI", "Node", "NodeTLS", "Payments", "Primitives", "Records", "Topology",
                "WebWire",
            ]),
        tests(of: "Chaos", ["ConfigText", "Primitives"]),
        tests(
            of: "Reconciliation",
            ["Acquirer", "Admin", "Connectors", "ISO8583", "Payments", "Primitives", grdb]),
        tests(of: "Admin", ["AdminWire", "Primitives", "Records", "Vault"]),
        tests(of: "MerchantConsole", ["Payments", "Primitives", "Records", "Requests"]),
        tests(
            of: "HTTPClient",
            [
                "Environment", "NodeTLS", "Primitives", "WebWire", nio, nioEmbedded, nioHTTP1,
                nioPosix, nioSSL,
            ]),
        tests(
            of: "ISO8583Connector",
            [
                "Connectors", "Dialects", "ISO8583", "Payments", "Primitives",
            ], excluding: ["Golden"]),
        tests(of: "Dialects", ["ConfigText", "ISO8583", "Primitives"]),
        tests(of: "BankFiles", ["Clearing", "Connectors", "ISO20022", "Payments", "Primitives"]),
        tests(of: "WebWire", ["Primitives"]),
        tests(of: "ProcessorHost", ["Acquirer", "Processors"]),
        tests(
            of: "StripeConnector",
            ["Connectors", "Payments", "Primitives", "Processors", "WebWire"]),
        tests(
            of: "AdyenConnector",
            ["Clearing", "Connectors", "Payments", "Primitives", "Processors", "Vault", "WebWire"]),
        tests(
            of: "WebLink",
            [
                "Connectors", "Environment", "Links", "Payments", "PixConnector", "Primitives",
                "Resilience", "Simulator", "StripeConnector", "Telemetry", "WebWire",
            ]),
        tests(of: "DebitLink", ["Environment"]),
        tests(
            of: "PaystackConnector",
            ["Connectors", "Payments", "Primitives", "Processors", "WebWire"]),
        tests(
            of: "PixConnector", ["Connectors", "Payments", "Primitives", "Processors", "WebWire"]),
        .testTarget(name: "TidyTests", dependencies: pinnedOnly, swiftSettings: unoptimized),
    ]
)

if firstTierFiles != nil { package.targets.removeAll { onlyInFirstTier.contains($0.name) } }
