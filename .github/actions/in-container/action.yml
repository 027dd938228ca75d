name: In the container
description: Runs one of our scripts in the contributors' container, privileged, with what earlier runs have compiled.

inputs:
  run:
    description: The script and its arguments.
    required: true
  cache:
    description: The name of the cache to start from. Without one, everything is compiled anew.
    default: ""
  save:
    description: Whether this job writes that cache. Only runs on main do, because all branches can read theirs.
    default: "false"

runs:
  using: composite
  steps:
    - name: Prepare the runner
      shell: bash
      # Builds need the disk space, and the stage `bare` a user namespace.
      run: |
        sudo rm -rf /usr/local/lib/android /usr/share/dotnet /usr/local/.ghcup
        sudo sysctl --ignore kernel.apparmor_restrict_unprivileged_userns=0
    - id: cache
      if: inputs.cache != ''
      uses: actions/cache/restore@v5
      with:
        path: target/container
        key: ${{ inputs.cache }}-${{ hashFiles('Cargo.*', 'rust-toolchain.toml', '.cargo/*', '.ci/check') }}
    - name: Run the script
      shell: bash
      env:
        COMMAND: ${{ inputs.run }}
      run: .ci/in-container --privileged bash -c "$COMMAND"
    - if: inputs.save == 'true' && steps.cache.outputs.cache-hit != 'true' && github.ref == 'refs/heads/main'
      uses: actions/cache/save@v5
      with:
        path: target/container
        key: ${{ steps.cache.outputs.cache-primary-key }}
