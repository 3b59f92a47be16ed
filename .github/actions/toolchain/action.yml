name: Toolchain
description: Puts JDK 25 and Maven 3.10 first on the PATH.
inputs:
  cache:
    description: '`maven` keeps the local repository between runs; empty does not'
    default: maven
runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: 25
        cache: ${{ inputs.cache }}
    - name: Install Maven 3.10 with the runner's own Maven
      shell: bash
      working-directory: ${{ runner.temp }}
      run: |
        mvn -q -B dependency:copy -Dartifact=org.apache.maven:apache-maven:3.10.3:tar.gz:bin -DoutputDirectory=.
        tar -xzf apache-maven-3.10.3-bin.tar.gz
        echo "$RUNNER_TEMP/apache-maven-3.10.3/bin" >>"$GITHUB_PATH"
