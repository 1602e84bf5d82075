import Cluster
package import Environment
package import Primitives

// Finds the time from which no request of a shard's earlier leaders can be written. Their `sendBy`
// bounds it. Usually it comes seconds sooner, once the owner of every region's links has the fence
// of this term:
//
//   an owner that is   writes no such request, because
//   -----------------  ---------------------------------------------------------------------
//   earlier            its lease has ended
//   the fenced one     it rejects older terms, and holds none of their requests back
//   later              a request names its owner's term, and its sender has passed a read
//                      barrier since it learned of that term (`RegionLinks.deliver`)

/// Fences out the leaders of a shard before one term.
package actor EarlierLeaders: LoopActor {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private let directory: LinkDirectory
    private let fence: LinkFence
    private var mayBegin: Bool
    private var unfencedCount = 0
    private var silence: MonotonicInstant

    /// Loop only.
    ///
    /// - Parameter silentBy: the end of the last `sendBy` that they can have given.
    package init(before fence: LinkFence, silentBy: MonotonicInstant, _ directory: LinkDirectory) {
        self.directory = directory
        self.fence = fence
        loop = directory.loop
        silence = silentBy
        // After a split the predecessor has the same term, so the fence would not stop it.
        mayBegin = !directory.allRegions.contains { $0.hasSent(under: fence) }
    }

    /// The time from which they are silent, as far as it is proven now. The first call begins the
    /// fencing.
    package func silentFrom() -> MonotonicInstant {
        guard mayBegin, loop.now < silence else { return silence }
        let regions = directory.allRegions
        // An earlier leader may have used the links of any region.
        guard let node = regions.first?.node, node.version.supports(.healing),
            Set(node.members.all.map(\.region)).isSubset(of: regions.map(\.region))
        else { return silence }
        (mayBegin, unfencedCount) = (false, regions.count)
        for links in regions { loop.spawn { await self.fenceOut(at: links) } }
        return silence
    }

    private func fenceOut(at links: RegionLinks) async {
        guard await links.raise(fence, deadline: silence) else { return }
        unfencedCount -= 1
        if unfencedCount == 0 { silence = min(silence, loop.now) }
    }
}
