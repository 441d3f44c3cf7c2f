name: Feature request
description: Althing lacks something that you need.
labels: [enhancement]
body:
  - type: textarea
    id: goal
    attributes:
      label: What do you want to do?
      description: Describe the task, and how you solve it today.
    validations:
      required: true
  - type: textarea
    id: proposal
    attributes:
      label: What should Althing do?
      description: If another system has this feature, name the system and the call or command.
