version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    ignore:
      # Jackson 3.2 needs newer annotations than Spring Boot 3.5 manages; see decision 0057.
      - dependency-name: 'tools.jackson.core:*'
        update-types: ['version-update:semver-minor']
    groups:
      # Major updates get separate pull requests, so that one of them cannot block the rest.
      maven:
        update-types: [minor, patch]

  - package-ecosystem: maven
    directories:
      - /examples/class-path
      - /examples/jetcd
      - /examples/module-path
      - /examples/spring-boot-4
    schedule:
      interval: weekly
    ignore:
      - dependency-name: 'dev.balsa:*'
      - dependency-name: 'org.springframework.boot:*'
        update-types: ['version-update:semver-major']
    groups:
      examples:
        patterns: ['*']

  # This example exists to test Spring Boot 3.5, so it takes only patch releases.
  - package-ecosystem: maven
    directory: /examples/spring-boot-3.5
    schedule:
      interval: weekly
    ignore:
      - dependency-name: 'dev.balsa:*'
      - dependency-name: '*'
        update-types: ['version-update:semver-major', 'version-update:semver-minor']

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
    groups:
      actions:
        patterns: ['*']
