/// Tells apart the operations whose messages have one type.
struct OperationMarks: Sendable {
    private enum Mark: Hashable {
        case has(FieldNumber)
        case equals(Place, [UInt8])
    }

    private struct Candidate {
        let operation: Dialect.Operation
        let types: (first: MessageType, repeated: MessageType)
        let marks: [Mark]
    }

    /// Those with more marks first.
    private let candidates: [Candidate]

    init(_ plans: [Dialect.Operation: MessagePlan]) {
        let all = Dialect.Operation.allCases.compactMap { operation in
            plans[operation].map {
                Candidate(
                    operation: operation, types: ($0.type, $0.repeatType), marks: Self.marks(of: $0)
                )
            }
        }
        candidates = all.map { candidate in
            let rivals = all.filter { $0.types.first == candidate.types.first }
            // The host has network messages that the dialect lacks, such as a key change.
            let marks = candidate.marks.filter { mark in
                if candidate.operation.isNetwork, rivals.count == 1, case .equals = mark {
                    return true
                }
                return !rivals.allSatisfy { $0.marks.contains(mark) }
            }
            return Candidate(operation: candidate.operation, types: candidate.types, marks: marks)
        }.sorted { $0.marks.count > $1.marks.count }
    }

    func operation(of request: Message, in dialect: Dialect) -> Dialect.Operation? {
        candidates.first { candidate in
            (candidate.types.first == request.type || candidate.types.repeated == request.type)
                && candidate.marks.allSatisfy { mark in
                    switch mark {
                    case .has(let field): request.contains(field)
                    case .equals(let place, let value):
                        dialect.value(at: place, in: request)?.elementsEqual(value) ?? false
                    }
                }
        }?.operation
    }

    private static func marks(of plan: MessagePlan) -> [Mark] {
        var marks: [Mark] = []
        for entry in plan.entries where entry.value.isCertain {
            if !marks.contains(.has(entry.place.field)) { marks.append(.has(entry.place.field)) }
            guard var value = entry.value.constant, (try? entry.place.fit(&value)) != nil else {
                continue
            }
            marks.append(.equals(entry.place, value))
        }
        return marks
    }
}
