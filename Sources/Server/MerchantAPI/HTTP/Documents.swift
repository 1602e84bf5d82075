import CDocuments

/// `ClusterConfigs/single.yaml`, which is built into the program beside the API's description.
package var exampleConfiguration: String { String(cString: sunny_example_configuration()) }
