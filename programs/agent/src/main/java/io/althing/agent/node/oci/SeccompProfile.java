package io.althing.agent.node.oci;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.util.List;
import java.util.Map;

/// Builds the seccomp profile `RuntimeDefault`, which allows the same system calls as containerd 2.
/// All other calls fail with `EPERM`. The profile that Podman installs is no substitute: it lets any
/// container create a user namespace, and so reach the parts of the kernel that are meant for root.
///
/// `runc` skips the names that the machine's architecture or its `libseccomp` does not have.
final class SeccompProfile {
    private static final String FILES = """
        access cachestat chdir chmod chown chown32 close close_range copy_file_range creat dup dup2 dup3 faccessat
        faccessat2 fadvise64 fadvise64_64 fallocate fchdir fchmod fchmodat fchmodat2 fchown fchown32 fchownat fcntl
        fcntl64 fdatasync flock fstat fstat64 fstatat64 fstatfs fstatfs64 fsync ftruncate ftruncate64 futimesat getcwd
        getdents getdents64 ioctl lchown lchown32 link linkat listmount _llseek lseek lstat lstat64 mkdir mkdirat mknod
        mknodat name_to_handle_at newfstatat open openat openat2 pipe pipe2 pread64 preadv preadv2 pwrite64 pwritev
        pwritev2 read readahead readlink readlinkat readv rename renameat renameat2 rmdir sendfile sendfile64 splice
        stat stat64 statfs statfs64 statmount statx symlink symlinkat sync sync_file_range syncfs tee truncate
        truncate64 umask unlink unlinkat utime utimensat utimensat_time64 utimes vmsplice write writev
        fgetxattr flistxattr fremovexattr fsetxattr getxattr getxattrat lgetxattr listxattr listxattrat llistxattr
        lremovexattr lsetxattr removexattr removexattrat setxattr setxattrat
        """;

    private static final String EVENTS = """
        epoll_create epoll_create1 epoll_ctl epoll_ctl_old epoll_pwait epoll_pwait2 epoll_wait epoll_wait_old eventfd
        eventfd2 fanotify_mark futex futex_requeue futex_time64 futex_wait futex_waitv futex_wake inotify_add_watch
        inotify_init inotify_init1 inotify_rm_watch io_cancel io_destroy io_getevents io_pgetevents
        io_pgetevents_time64 io_setup io_submit _newselect poll ppoll ppoll_time64 pselect6 pselect6_time64 select
        """;

    private static final String MEMORY = """
        brk madvise map_shadow_stack membarrier memfd_create memfd_secret mincore mlock mlock2 mlockall mmap mmap2
        mprotect mremap mseal msync munlock munlockall munmap pkey_alloc pkey_free pkey_mprotect remap_file_pages
        """;

    private static final String PROCESSES = """
        execve execveat exit exit_group fork get_robust_list get_thread_area getcpu getpgid getpgrp getpid getppid
        getpriority getrandom getrlimit getrusage getsid gettid ioprio_get ioprio_set pidfd_open prctl prlimit64
        process_mrelease process_vm_readv process_vm_writev ptrace restart_syscall rseq sched_get_priority_max
        sched_get_priority_min sched_getaffinity sched_getattr sched_getparam sched_getscheduler sched_rr_get_interval
        sched_rr_get_interval_time64 sched_setaffinity sched_setattr sched_setparam sched_setscheduler sched_yield
        set_robust_list set_thread_area set_tid_address setpgid setpriority setrlimit setsid sysinfo ugetrlimit uname
        uretprobe vfork wait4 waitid waitpid
        """;

    private static final String IDENTITY = """
        capget capset getegid getegid32 geteuid geteuid32 getgid getgid32 getgroups getgroups32 getresgid getresgid32
        getresuid getresuid32 getuid getuid32 landlock_add_rule landlock_create_ruleset landlock_restrict_self
        lsm_get_self_attr lsm_list_modules lsm_set_self_attr seccomp setfsgid setfsgid32 setfsuid setfsuid32 setgid
        setgid32 setgroups setgroups32 setregid setregid32 setresgid setresgid32 setresuid setresuid32 setreuid
        setreuid32 setuid setuid32
        """;

    private static final String SIGNALS_AND_TIME = """
        kill pause pidfd_send_signal rt_sigaction rt_sigpending rt_sigprocmask rt_sigqueueinfo rt_sigreturn
        rt_sigsuspend rt_sigtimedwait rt_sigtimedwait_time64 rt_tgsigqueueinfo sigaltstack signalfd signalfd4
        sigprocmask sigreturn tgkill tkill
        adjtimex alarm clock_adjtime clock_adjtime64 clock_getres clock_getres_time64 clock_gettime clock_gettime64
        clock_nanosleep clock_nanosleep_time64 getitimer gettimeofday nanosleep setitimer time timer_create
        timer_delete timer_getoverrun timer_gettime timer_gettime64 timer_settime timer_settime64 timerfd_create
        timerfd_gettime timerfd_gettime64 timerfd_settime timerfd_settime64 times
        """;

    private static final String COMMUNICATION = """
        accept accept4 bind connect getpeername getsockname getsockopt listen recv recvfrom recvmmsg recvmmsg_time64
        recvmsg send sendmmsg sendmsg sendto setsockopt shutdown socketcall socketpair
        ipc mq_getsetattr mq_notify mq_open mq_timedreceive mq_timedreceive_time64 mq_timedsend mq_timedsend_time64
        mq_unlink msgctl msgget msgrcv msgsnd semctl semget semop semtimedop semtimedop_time64 shmat shmctl shmdt
        shmget
        """;

    private static final String ADMIN = "CAP_SYS_ADMIN";

    /// The further calls of a container that has a capability.
    private static final Map<String, String> BY_CAPABILITY = Map.ofEntries(
            Map.entry("CAP_BPF", "bpf"),
            Map.entry("CAP_DAC_READ_SEARCH", "open_by_handle_at"),
            Map.entry("CAP_PERFMON", "perf_event_open"),
            Map.entry(ADMIN, """
                bpf clone clone3 fanotify_init fsconfig fsmount fsopen fspick lookup_dcookie mount mount_setattr
                move_mount open_tree perf_event_open quotactl quotactl_fd setdomainname sethostname setns syslog umount
                umount2 unshare"""),
            Map.entry("CAP_SYS_BOOT", "reboot"),
            Map.entry("CAP_SYS_CHROOT", "chroot"),
            Map.entry("CAP_SYS_MODULE", "delete_module finit_module init_module"),
            Map.entry("CAP_SYS_NICE", "get_mempolicy mbind set_mempolicy set_mempolicy_home_node"),
            Map.entry("CAP_SYS_PACCT", "acct"),
            Map.entry("CAP_SYS_PTRACE", "kcmp pidfd_getfd process_madvise"),
            Map.entry("CAP_SYS_RAWIO", "ioperm iopl"),
            Map.entry("CAP_SYS_TIME", "clock_settime clock_settime64 settimeofday stime"),
            Map.entry("CAP_SYS_TTY_CONFIG", "vhangup"),
            Map.entry("CAP_SYSLOG", "syslog"));

    /// The flags of `clone` that create a namespace.
    private static final long NAMESPACE_FLAGS = 0x7e02_0000L;

    /// The arguments of `personality`: Linux, its 32-bit form, both with old version numbers, and a query.
    private static final List<Long> PERSONALITIES = List.of(0L, 8L, 0x2_0000L, 0x2_0008L, 0xffff_ffffL);

    private static final int AF_ALG = 38;

    /// The allowed families from [#AF_ALG] on. The kernel's ciphers (38) and the sockets to a hypervisor
    /// (40) are missing, because they have no namespaces.
    private static final List<Integer> NEWER_SOCKET_FAMILIES = List.of(39, 41, 42, 43, 44, 45);

    private static final int ENOSYS = 38;

    private SeccompProfile() {}

    /// Returns the value of `linux.seccomp` in the OCI runtime specification.
    ///
    /// @param architecture the value of the system property `os.arch`
    /// @param capabilities names such as `CAP_KILL`
    static JsonNode of(String architecture, List<String> capabilities) {
        ObjectNode profile = ObjectJson.object().put("defaultAction", "SCMP_ACT_ERRNO");
        ArrayNode rules = profile.putArray("syscalls");
        List.of(FILES, EVENTS, MEMORY, PROCESSES, IDENTITY, SIGNALS_AND_TIME, COMMUNICATION)
                .forEach(names -> allow(rules, names));
        if (architecture.equals("amd64")) {
            profile.putArray("architectures")
                    .add("SCMP_ARCH_X86_64")
                    .add("SCMP_ARCH_X86")
                    .add("SCMP_ARCH_X32");
            allow(rules, "arch_prctl modify_ldt");
        } else if (architecture.equals("aarch64")) {
            profile.putArray("architectures").add("SCMP_ARCH_ARM").add("SCMP_ARCH_AARCH64");
            allow(rules, "arm_fadvise64_64 arm_sync_file_range breakpoint cacheflush set_tls sync_file_range2");
        }
        for (String capability : capabilities) {
            if (BY_CAPABILITY.get(capability) instanceof String names) {
                allow(rules, names);
            }
        }
        PERSONALITIES.forEach(each -> allowIf(rules, "personality", "SCMP_CMP_EQ", each));
        allowIf(rules, "socket", "SCMP_CMP_LT", AF_ALG);
        NEWER_SOCKET_FAMILIES.forEach(each -> allowIf(rules, "socket", "SCMP_CMP_EQ", each));
        if (!capabilities.contains(ADMIN)) {
            allowIf(rules, "clone", "SCMP_CMP_MASKED_EQ", NAMESPACE_FLAGS)
                    .put("index", architecture.equals("s390x") ? 1 : 0);
            // A filter cannot read the flags of clone3. After this error, the C library falls back to clone.
            rules.addObject()
                    .put("action", "SCMP_ACT_ERRNO")
                    .put("errnoRet", ENOSYS)
                    .putArray("names")
                    .add("clone3");
        }
        return profile;
    }

    private static ObjectNode allow(ArrayNode rules, String names) {
        ObjectNode rule = rules.addObject().put("action", "SCMP_ACT_ALLOW");
        List.of(names.split("\\s+")).forEach(rule.putArray("names")::add);
        return rule;
    }

    /// Allows a call if its first argument meets a condition, and returns that condition.
    private static ObjectNode allowIf(ArrayNode rules, String name, String operator, long value) {
        return allow(rules, name)
                .putArray("args")
                .addObject()
                .put("index", 0)
                .put("op", operator)
                .put("value", value);
    }
}
