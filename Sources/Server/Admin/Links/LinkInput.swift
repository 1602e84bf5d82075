import Gateway
import Links
package import Node
import Records
import Resilience

/// Drains or opens a link, in one region or in all that have links. Their owners decide.
package struct LinkInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case drain, undrain }
    package static let route = ChangeRoute("links", rule: .open, audit: AuditPolicy(.staff))

    let link: String
    let region: String?

    package init(link: String, region: String?) {
        (self.link, self.region) = (link, region)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        let links = call.node.links
        let command: LinkCommand = action == .drain ? .drain(link) : .undrain(link)
        let regions = if let region { [region] } else { await links.regionNames }
        guard !regions.isEmpty else { throw AdminError(503, "no region has links yet: try again") }
        var outcomes: [LinkChangeOutcome] = []
        for region in regions { outcomes.append(await links.change(command, of: region)) }
        var done: [String] = []
        for (region, outcome) in zip(regions, outcomes) {
            switch outcome {
            case .done: done.append(region)
            case .noSuchRegion: throw AdminError(404, "no region \(region) has links")
            case .refused(.noSuchLink): throw AdminError(404, "\(region) has no such link")
            case .refused(.tooMany):
                throw AdminError(409, "\(region) has reached its limit of links")
            case .unavailable:
                let so = done.isEmpty ? "" : "done in \(done.joined(separator: ", ")); "
                throw AdminError(
                    503, "\(so)the links of \(region) have no owner at this moment: retry")
            }
        }
        return ChangeAnswer("done in \(done.joined(separator: ", "))")
    }

    /// The links that new payments take before and after, by the choice that payments make.
    package func plan(_ action: Action, on node: Node) async -> PlanPage? {
        let (name, standing) = (link, action == .drain ? LinkStanding.drained : .open)
        let all = await node.links.statuses()
        let regions = all.filter { region == nil || $0.region == region }
        guard !regions.isEmpty else { return PlanPage(refusal: "no such region has links") }
        var plan = PlanPage()
        var changes = false
        for place in regions {
            guard let links = place.links else {
                return PlanPage(refusal: "the links of \(place.region) have no owner now")
            }
            guard let link = links.first(where: { $0.name == name }) else {
                return PlanPage(refusal: "\(place.region) has no such link")
            }
            changes = changes || (link.standing == .open) != (standing == .open)
            let next = links.map { $0.name == name ? $0.with(standing) : $0 }
            let (mode, after) = (
                link.isLive ? "live" : "test", LinkChoice(next, isLive: link.isLive)
            )
            plan.routes.append(
                PlanPage.Route(
                    region: place.region, mode: mode,
                    before: LinkChoice(links, isLive: link.isLive).name, after: after.name))
            if after == .none {
                plan.warnings.append(
                    "no link of \(place.region) takes \(mode) payments then: clients have to retry")
            }
        }
        return changes ? plan : PlanPage(refusal: "\(name) is \(standing) already")
    }
}

extension LinkStatus {
    fileprivate func with(_ standing: LinkStanding) -> LinkStatus {
        LinkStatus(
            name: name, isLive: isLive, connection: connection, breaker: breaker,
            mayAdmit: mayAdmit,
            standing: standing, epoch: epoch, inFlightCount: inFlightCount)
    }
}

extension LinkChoice {
    fileprivate var name: String? {
        switch self {
        case .link(let name): name
        case .none, .unknown: nil
        }
    }
}
