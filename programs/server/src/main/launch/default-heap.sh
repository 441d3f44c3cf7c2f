# The launcher and the image read this file to choose the heap of a member whose operator names none.

# Lowers limit_mib to the limits of a cgroup and of its parents: read_limits MOUNT CGROUP FILE
# A container may see its own cgroup at the top of the mount, so missing folders are skipped.
read_limits() {
    group=$2/
    while [ -n "$group" ]; do
        group=${group%/*}
        if [ -r "$1$group/$3" ] && read -r bytes <"$1$group/$3" && [ "$bytes" != max ]; then
            [ $((bytes >> 20)) -ge "$limit_mib" ] || limit_mib=$((bytes >> 20))
        fi
    done
}

# Sets default_heap to options of the JVM. The heap is half of the memory. Below 1 GiB it is less, because the JVM's own
# memory does not shrink with the limit: see ProcessMemory. Tests pass another root of the file system.
choose_default_heap() {
    limit_mib=1024
    if [ -r "${1:-}/proc/self/cgroup" ]; then
        while IFS=: read -r _ controllers path; do
            case ,$controllers, in
                ,,) read_limits "${1:-}/sys/fs/cgroup" "$path" memory.max ;;
                *,memory,*) read_limits "${1:-}/sys/fs/cgroup/memory" "$path" memory.limit_in_bytes ;;
            esac
        done <"${1:-}/proc/self/cgroup"
    fi
    default_heap=-XX:MaxRAMPercentage=50
    # From 160 MiB of 512 MiB to 512 MiB of 1 GiB. With MaxRAM, an -Xmx in JAVA_TOOL_OPTIONS still wins.
    heap_mib=$((limit_mib < 512 ? limit_mib * 5 / 16 : limit_mib * 11 / 16 - 192))
    [ "$limit_mib" -ge 1024 ] || default_heap="$default_heap -XX:MaxRAM=$((2 * heap_mib))m"
}
