name: Bug
description: Althing does something wrong, or behaves differently from the system that it replaces.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: >-
        Do not report a vulnerability here; SECURITY.md explains how to report it privately.
        Remove passwords, tokens and private keys from everything that you paste.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
    validations:
      required: true
  - type: textarea
    id: steps
    attributes:
      label: How can we reproduce it?
      description: List the commands or the code. If the simulator or a test found the bug, give its seed.
    validations:
      required: true
  - type: input
    id: version
    attributes:
      label: Version
      description: The output of `althing --version`, or the commit that you built.
    validations:
      required: true
  - type: textarea
    id: setup
    attributes:
      label: Setup
      description: The number of members, their flags, the operating system, and the client library with its version.
  - type: textarea
    id: diagnosis
    attributes:
      label: Diagnosis and logs
      description: The output of `althing ctl doctor`, and the members' logs from the time of the problem.
      render: text
