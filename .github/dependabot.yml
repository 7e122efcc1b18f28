version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    ignore:
      # Jackson 3.2 needs newer annotations than Spring Boot 3.5 manages.
      - dependency-name: 'tools.jackson.core:*'
        update-types: ['version-update:semver-minor']
      # gRPC 1.86 does not work with the Netty of Spring Boot 3.5.
      - dependency-name: 'io.grpc:*'
        versions: ['>= 1.86']
      # The Spring modules are compiled against Spring Boot 3.5 so that one artifact serves 3.5 and 4.
      - dependency-name: 'org.springframework.*'
        update-types: ['version-update:semver-major']
    groups:
      # Major updates get separate pull requests, so that one of them cannot block the rest.
      maven:
        update-types: [minor, patch]

  - package-ecosystem: maven
    directories:
      - /examples/class-path
      - /examples/jetcd
      - /examples/module-path
      - /examples/scheduler
    schedule:
      interval: weekly
    ignore:
      - dependency-name: 'dev.balsa:*'
    groups:
      examples:
        patterns: ['*']

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
    groups:
      actions:
        patterns: ['*']
