name: Bug report
description: Something does not work as the manual says. English or 中文.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: Please report a vulnerability in private, as SECURITY.md describes.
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
      description: Commands or code, and the settings that differ from the defaults.
    validations:
      required: true
  - type: dropdown
    id: broker
    attributes:
      label: Broker
      options:
        - rocketmq dev, embedded, or the testing module
        - A single broker of this project
        - A replica set of this project
        - Apache RocketMQ or a cloud service
  - type: textarea
    id: versions
    attributes:
      label: Versions
      description: Operating system, Node, other clients or brokers, and the output of `npm ls rocketmq-core @nestjs/core @nestjs/microservices`.
    validations:
      required: true
  - type: textarea
    id: logs
    attributes:
      label: Logs
      description: Of the application and of the broker. Remove keys and private message bodies.
      render: text
