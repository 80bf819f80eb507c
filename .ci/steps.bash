# The steps of .ci/run and .ci/soak, and their summary. These scripts source this file in the top directory.
shopt -s nullglob

rows=()
report_files=()
summary_options=()
warnings=()

clock() { printf '%d:%02d' $(($1 / 60)) $(($1 % 60)); }

# step NAME COMMAND...: runs the command, and adds a row to the table. The command may set the row's remark.
step() {
    local name=$1 started=$SECONDS result=passed remark=
    shift
    printf '\n=== %s %s\n' "$(clock $SECONDS)" "$name"
    "$@" </dev/null || result=FAILED
    rows+=("$(printf '%-16s %6s  %s' "$name" "$(clock $((SECONDS - started)))" "$result${remark:+  $remark}")")
    [[ $result == passed ]]
}

# run_tests DIRECTORY COMMAND...: moves Maven's reports to the directory, because the next step may run the same classes.
# Fails unless a test passed, and none failed or was skipped.
run_tests() {
    local kept=$1 status=0 dir module
    shift
    rm -rf -- "$kept" {raftctl,*/*}/target/{surefire,failsafe}-reports
    "$@" || status=1
    for dir in {raftctl,*/*}/target/{surefire,failsafe}-reports; do
        [[ -d $dir ]] || continue
        module=${dir%/target/*}
        mkdir -p "$kept/${module##*/}"
        mv -- "$dir" "$kept/${module##*/}"
    done
    local files=("$kept"/*/*/TEST-*.xml)
    report_files+=("${files[@]}")
    remark=$(.ci/summarize "${summary_options[@]}" "${files[@]}" | tail -n 1) || status=1
    return "$status"
}

install_tools() {
    .ci/install-tools "$@" && mapfile -t -O ${#warnings[@]} warnings <target/tools/warnings
}

print_summary() {
    local warning
    printf '\n=== %s summary\n' "$(clock $SECONDS)"
    # Each step has already judged its own reports.
    ((${#report_files[@]} == 0)) || .ci/summarize "${summary_options[@]}" "${report_files[@]}" || true
    for warning in "${warnings[@]}"; do
        echo "WARNING: $warning"
    done
    printf '\n%-16s %6s  %s\n' STEP TIME RESULT
    printf '%s\n' "${rows[@]}"
    printf '%-16s %6s\n' total "$(clock $SECONDS)"
}

# start_steps: prints the summary however the script ends. Maven handles Ctrl-C itself, so without the trap the next step would start.
start_steps() {
    trap print_summary EXIT
    trap 'rows+=(INTERRUPTED); exit 130' INT
    trap 'rows+=(INTERRUPTED); exit 143' TERM
}
