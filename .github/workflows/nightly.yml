# Runs what takes too long for each push: the tests with the tag `thorough`, and the longer campaigns.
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
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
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
      - uses: actions/setup-python@v6
        with:
          python-version: '3.15'
      - uses: actions/setup-node@v5
        with:
          node-version: '26'
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Allow user namespaces, which ReachabilityTest needs and Ubuntu restricts
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: .ci/run --thorough ${{ matrix.folders }}
      - name: Run the tests of containers, which need root
        if: contains(matrix.folders, 'kubernetes')
        run: sudo -E env "PATH=$PATH" .ci/run --only ContainerNodeTest,PodConfinementTest,ContainerdDefaultsTest
      - name: Run the tests of memory limits, which need root
        if: matrix.folders == 'verification/acceptance'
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

  # The longer campaigns of verification/evidence/parts.txt. The artifact has the new lines for results.txt.
  campaigns:
    runs-on: ubuntu-24.04
    timeout-minutes: 330
    strategy:
      fail-fast: false
      matrix:
        campaign: [soak, seeds, mutants, simulations, fuzzers, etcd-validator, porcupine, chaos, clients, efforts,
          engines, kubernetes-storage, suites, originals]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The tests of an upgrade build the last release from its commit.
          fetch-depth: 0
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: |
            17
            25
          cache: maven
      - uses: actions/setup-go@v6
        with:
          go-version-file: verification/acceptance/src/test/go/go.mod
          cache-dependency-path: '**/go.sum'
      - uses: actions/setup-python@v6
        with:
          python-version: '3.15'
      - uses: actions/setup-node@v5
        with:
          node-version: '26'
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: sudo git config --system safe.directory '*'
      - run: sudo -E env "PATH=$PATH" .ci/run --thorough -DskipTests
      - name: Download the servers of Nacos and Apollo, which are in no package registry
        if: matrix.campaign == 'originals'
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
          APOLLO_SCHEMA=$PWD/apollo-2.4.0/scripts/sql/profiles/mysql-default/apolloconfigdb.sql
          END
      - name: Run the campaign as root, which some faults and the containers need
        run: sudo -E env "PATH=$PATH" ./althing evidence --nightly ${{ matrix.campaign }}
      - if: always()
        run: git diff verification/evidence/results.txt | sed -n 's/^+\([a-z]\)/\1/p' >records.txt
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: evidence-${{ matrix.campaign }}
          path: |
            records.txt
            target/evidence/**/output.log
          retention-days: 30

  # The image of a release runs in containers, which need root. The first job skips these tests.
  containers:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        test: [ChartOnKubeletTest, ComposeOnEnginesTest]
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
      - uses: actions/setup-python@v6
        with:
          python-version: '3.15'
      - uses: actions/setup-node@v5
        with:
          node-version: '26'
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: sudo apt-get update -qq && sudo apt-get install -y -qq mmdebstrap debian-archive-keyring
      - run: sudo git config --system safe.directory '*'
      - run: sudo -E env "PATH=$PATH" .ci/run --thorough --only ${{ matrix.test }}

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
