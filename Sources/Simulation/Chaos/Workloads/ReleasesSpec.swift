extension WorkloadSpec {
    static let releases = WorkloadSpec(about: "a blue-green release")
}
