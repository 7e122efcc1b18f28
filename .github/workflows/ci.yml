name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

# A new push supersedes the run of its pull request. Every commit on main is tested.
concurrency:
  group: ci-${{ github.event.pull_request.number || github.sha }}
  cancel-in-progress: true

jobs:
  # Each check of the group "merge" gets a job.
  table:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      checks: ${{ steps.list.outputs.checks }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - id: list
        run: |
          bin/check --list --json merge >checks.json
          echo "checks=$(jq -sc 'map(.check)' checks.json)" >>"$GITHUB_OUTPUT"

  test:
    name: ${{ matrix.check }}
    needs: table
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        check: ${{ fromJSON(needs.table.outputs.checks) }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          fetch-depth: 0 # for the comparison with the released commit
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: '25'
          cache: maven
      - uses: actions/setup-go@v7
        with:
          go-version-file: testing/conformance/go.mod
      - uses: actions/setup-node@v7
        with:
          node-version-file: testing/style/package.json
      - uses: actions/setup-python@v7
      - name: Allow user namespaces, in which some tests use fixed ports
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: bin/check --install ${{ matrix.check }}
      - name: Upload the test reports
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: test-reports-${{ matrix.check }}
          path: |
            target/check/*.log
            **/target/surefire-reports/
          retention-days: 14

  classroom:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: '25'
          cache: maven
      - run: bin/release classroom
      - uses: actions/upload-artifact@v7
        with:
          name: classroom
          path: target/release/balsa-*-classroom.zip
          if-no-files-found: error
          retention-days: 14
      - run: testing/acceptance/windows/prepare target/release/balsa-*-classroom.zip target/windows
      - uses: actions/upload-artifact@v7
        with:
          name: windows-tests
          path: target/windows/
          if-no-files-found: error
          retention-days: 1

  windows:
    needs: classroom
    runs-on: windows-2025
    timeout-minutes: 30
    steps:
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: '25'
      - uses: actions/download-artifact@v8
        with:
          name: windows-tests
      - shell: cmd
        run: test.cmd

  classroom-macos:
    needs: classroom
    runs-on: macos-15
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          sparse-checkout: testing/acceptance
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: '25'
      - uses: actions/download-artifact@v8
        with:
          name: classroom
      - run: unzip -q balsa-*-classroom.zip && testing/acceptance/classroom balsa-*-classroom
