/// Boosted trees in one flat array, and the walker over them.
public struct Forest: Hashable, Sendable {
    public struct Node: Hashable, Sendable {
        /// A split sends smaller values to the left.
        public var threshold: Float
        /// A leaf's share of the margin; of a split, the mean share of the payments that reach it.
        public var value: Float
        /// The place of the left child, with the right one behind it; 0 in a leaf.
        public var left: UInt16
        public var feature: Feature
        public var missingGoesLeft: Bool

        public init(
            threshold: Float = 0, value: Float, left: UInt16 = 0, feature: Feature = .amount,
            missingGoesLeft: Bool = false
        ) {
            self.threshold = threshold
            self.value = value
            self.left = left
            self.feature = feature
            self.missingGoesLeft = missingGoesLeft
        }
    }

    public let baseMargin: Float
    public let roots: [UInt16]
    public private(set) var nodes: [Node]

    /// A model is one entry of a shard's log, and is walked within a request.
    public static let nodeCountMax = 8192
    public static let treeCountMax = 512
    public static let depthMax = 12

    /// Nil unless every number is finite, and every walk ends in a leaf within `depthMax` steps.
    public init?(baseMargin: Float, roots: [UInt16], nodes: [Node]) {
        guard nodes.count <= Self.nodeCountMax, roots.count <= Self.treeCountMax,
            abs(baseMargin) <= 1000, roots.allSatisfy({ $0 < nodes.count })
        else { return nil }
        var heights = [Int](repeating: 0, count: nodes.count)
        for (place, node) in nodes.enumerated().reversed() {
            guard node.threshold.isFinite, abs(node.value) <= 1000 else { return nil }
            let left = Int(node.left)
            guard left != 0 else { continue }
            guard left > place, left + 1 < nodes.count else { return nil }
            heights[place] = 1 + max(heights[left], heights[left + 1])
            guard heights[place] <= Self.depthMax else { return nil }
        }
        self.baseMargin = baseMargin
        self.roots = roots
        self.nodes = nodes
    }

    /// The same trees, in which a missing amount takes the less suspicious side of each split. The
    /// trainer's side is arbitrary where it has seen none, and may be that of the largest amounts.
    var toleratingMissingAmounts: Forest { tolerating(missing: [.amount]) }

    func tolerating(missing features: [Feature]) -> Forest {
        var copy = self
        for (place, node) in nodes.enumerated()
        where node.left != 0 && features.contains(node.feature) {
            let left = Int(node.left)
            copy.nodes[place].missingGoesLeft = nodes[left].value <= nodes[left + 1].value
        }
        return copy
    }

    /// The count of features that a node has to know for these trees.
    var featureCount: Int {
        nodes.reduce(Feature.firstCount) { max($0, Int($1.feature.rawValue) + 1) }
    }

    /// The log-odds of fraud. Allocates nothing, and adds in the trainer's order and precision:
    /// the result is the trainer's to the bit.
    public func margin(of features: FeatureVector) -> Float {
        var sum = baseMargin
        for root in roots {
            var node = nodes[Int(root)]
            while node.left != 0 { node = child(of: node, features) }
            sum += node.value
        }
        return sum
    }

    /// The margin of a payment about which nothing is known yet.
    public var bias: Double {
        roots.reduce(Double(baseMargin)) { $0 + Double(nodes[Int($1)].value) }
    }

    /// Each feature's part of the margin, by `Feature.rawValue`: the change of the mean at each of
    /// its splits on the way (Saabas). With `bias` they add up to the margin.
    public func contributions(to features: FeatureVector) -> [Double] { explain(features).parts }

    /// The margin and the contributions, in one walk.
    func explain(_ features: FeatureVector) -> (margin: Float, parts: [Double]) {
        var parts = [Double](repeating: 0, count: Feature.count)
        var sum = baseMargin
        for root in roots {
            var (node, last) = (nodes[Int(root)], 0)
            while node.left != 0 {
                let next = child(of: node, features)
                last = Int(node.feature.rawValue)
                parts[last] += Double(next.value) - Double(node.value)
                node = next
            }
            // The last split also takes the rounding of the margin's sum.
            parts[last] += Double(sum + node.value) - Double(sum) - Double(node.value)
            sum += node.value
        }
        return (sum, parts)
    }

    @inline(__always)
    private func child(of node: Node, _ features: FeatureVector) -> Node {
        let value = features.values[Int(node.feature.rawValue)]
        let goesLeft = value.isNaN ? node.missingGoesLeft : value < node.threshold
        return nodes[Int(node.left) + (goesLeft ? 0 : 1)]
    }
}
