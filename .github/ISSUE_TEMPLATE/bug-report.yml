name: Bug report
description: Report incorrect behavior, a crash or a failing test.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: Do not report a vulnerability here. Use **Report a vulnerability** on this repository's Security tab.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
    validations:
      required: true
  - type: textarea
    id: commands
    attributes:
      label: Commands or code that reproduce it
      description: Include the flags or settings of each member.
      render: shell
    validations:
      required: true
  - type: input
    id: version
    attributes:
      label: Version
      description: The output of `./balsa --version`, the library version, or the commit.
    validations:
      required: true
  - type: input
    id: seed
    attributes:
      label: Seed
      description: If the simulator or a randomized test failed, the seed that it printed.
  - type: textarea
    id: environment
    attributes:
      label: Environment
      description: The output of `./balsa doctor`, or your operating system and JDK.
      render: text
  - type: textarea
    id: logs
    attributes:
      label: Logs
      description: Remove passwords, tokens and private data first.
      render: text
