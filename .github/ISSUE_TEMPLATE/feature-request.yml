name: Feature request
description: Suggest a new feature or an improvement.
labels: [enhancement]
body:
  - type: textarea
    id: problem
    attributes:
      label: What are you trying to do?
      description: Describe the use case, and why Balsa does not support it today.
    validations:
      required: true
  - type: textarea
    id: proposal
    attributes:
      label: Proposed solution
      description: If etcd or another library has this feature, link to its documentation.
  - type: textarea
    id: alternatives
    attributes:
      label: Workarounds and alternatives
