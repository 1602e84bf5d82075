extension WorkloadSpec {
    static let devices = WorkloadSpec(about: "devices sell offline")
}
