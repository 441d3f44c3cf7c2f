# Runs what takes too long for each push: the tests with the tag `thorough`, and the longer variants of all tests.
# To run a part locally, call its command.
name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  thorough:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ matrix.level == '--thorough' && 60 || 150 }}
    strategy:
      fail-fast: false
      matrix:
        # The second level runs all tests with twice the random cases, and with the clients that must be downloaded.
        level: ['--thorough', '-Dalthing.effort=2']
        # Each part names the folders whose tests it runs. TaggedTestsTest fails if a test is in no part.
        folders:
          - core examples features formats platform programs
          - sdk
          - protocols/kubernetes
          - protocols/terraform protocols/rocketmq
          - protocols/apollo protocols/consul protocols/dns protocols/etcd protocols/nacos
          - protocols/redis protocols/seata protocols/zookeeper
          - verification/acceptance
          - build verification/architecture verification/bench verification/chaos
          - verification/embedded verification/fuzz
          - verification/integration
          - verification/simulation verification/threads
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The tests of an upgrade build the last release from its commit.
          fetch-depth: 0
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: '25'
          cache: maven
      # Kubernetes' own tests are Go programs.
      - uses: actions/setup-go@v6
        if: contains(matrix.folders, 'protocols')
        with:
          go-version-file: protocols/kubernetes/src/integration/go/go.mod
          cache-dependency-path: protocols/kubernetes/src/integration/go/go.sum
      # So is Vitess' suite.
      - uses: actions/setup-go@v6
        if: contains(matrix.folders, 'verification')
        with:
          go-version-file: verification/acceptance/src/test/go/go.mod
          cache-dependency-path: verification/acceptance/src/test/go/go.sum
      - uses: actions/setup-go@v6
        if: contains(matrix.folders, 'sdk')
        with:
          go-version-file: sdk/go/internal/driver/go.mod
          cache-dependency-path: sdk/go/internal/driver/go.sum
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Allow user namespaces, which ReachabilityTest needs and Ubuntu restricts
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: .ci/run ${{ matrix.level }} ${{ matrix.folders }}
      - name: Run the tests of containers, which need root
        if: contains(matrix.folders, 'kubernetes') && matrix.level == '--thorough'
        run: sudo -E env "PATH=$PATH" .ci/run --only ContainerNodeTest,PodConfinementTest,ContainerdDefaultsTest
      - name: Run the tests of memory limits, which need root
        if: matrix.folders == 'verification/acceptance' && matrix.level == '--thorough'
        run: sudo -E env "PATH=$PATH" .ci/run --only ContainerMemoryTest
      - name: Keep the test reports of a failed run
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports-${{ strategy.job-index }}
          path: |
            **/target/surefire-reports/
            target/suite/maven.log
            verification/integration/target/upgrade/*/*.log
          retention-days: 14

  # The image of a release runs in containers, which need root. The job above skips these tests.
  containers:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        test: [ChartOnNodeTest, ChartOnKubeletTest, ComposeOnEnginesTest, ConformanceTest, ImageOnEnginesTest]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The tests of an upgrade build the last release from its commit.
          fetch-depth: 0
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: '25'
          cache: maven
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - uses: actions/setup-go@v6
        if: matrix.test == 'ConformanceTest'
        with:
          go-version-file: protocols/kubernetes/src/integration/go/go.mod
          cache-dependency-path: protocols/kubernetes/src/integration/go/go.sum
      - run: sudo apt-get update -qq && sudo apt-get install -y -qq mmdebstrap debian-archive-keyring
      - run: sudo git config --system safe.directory '*'
      - run: sudo -E env "PATH=$PATH" .ci/run --thorough --only ${{ matrix.test }}

  # The servers of Nacos and Apollo are in no package registry, so the job above skips these comparisons.
  configuration-servers:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: |
            17
            25
          cache: maven
      - name: Download the releases
        working-directory: ${{ runner.temp }}
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          gh release download 3.0.3 --repo alibaba/nacos --pattern nacos-server-3.0.3.zip
          gh release download v2.4.0 --repo apolloconfig/apollo --pattern 'apollo-*-github.zip'
          gh release download v2.4.0 --repo apolloconfig/apollo --archive zip
          unzip -qo '*.zip'
          cat >> "$GITHUB_ENV" <<END
          PEER_JAVA_HOME=$JAVA_HOME_17_X64
          NACOS_HOME=$PWD/nacos
          APOLLO_JAR=$PWD/apollo-configservice-2.4.0.jar
          APOLLO_ADMIN_JAR=$PWD/apollo-adminservice-2.4.0.jar
          APOLLO_PORTAL_JAR=$PWD/apollo-portal-2.4.0.jar
          APOLLO_H2_SCHEMAS=$PWD/apollo-2.4.0/scripts/sql/profiles/h2-default
          END
      - run: ./althing test --only NacosDifferentialTest
      - run: ./althing test --only ApolloDifferentialTest

  # This search measures processor time, so it needs the optimising JIT compiler and a machine of its own.
  apply-costs:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: '25'
          cache: maven
      - run: ./althing fuzz --only apply

  # A push analyses only the files that have changed. A change can also cause a finding in a file that uses it.
  analysis:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: '25'
          cache: maven
      - run: ./althing test --thorough --analysis -DskipTests
