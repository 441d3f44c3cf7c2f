package io.althing.acceptance.failure;

import io.althing.node.membership.FeatureGate;
import io.althing.platform.ProtocolContext;
import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerSpec;
import io.althing.platform.controller.ObjectHaltedException;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.Features;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.store.command.Command;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.Workspace;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// A plug-in with the defects that cannot be contained, and with one that can.
public final class HaltingFeature implements Feature, StateMachineModule {
    /// The property with the path of a file. A member that finds it sends a request between two
    /// puts.
    static final String TRIGGER = "halting.trigger";

    /// The end of such a lease throws an exception, uses all memory, or never ends.
    static final long THROWS = 11;

    static final long EXHAUSTS_MEMORY = 12;
    static final long HANGS = 13;

    @Override
    public String name() {
        return "halting";
    }

    @Override
    public int number() {
        return 200;
    }

    @Override
    public List<StateMachineModule> stateMachines() {
        return List.of(this);
    }

    @Override
    public RunningFeature start(ProtocolContext context, ProtocolSettings settings) {
        Command request = new Command.ModuleRequest(number(), List.of(), true, Bytes.EMPTY);
        Runnable send = () -> {
            if (isAccepted(context, request) && new File(System.getProperty(TRIGGER)).delete()) {
                context.member().write(List.of(put("before"), request, put("after")), _ -> {});
            }
        };
        var _ = Executors.newSingleThreadScheduledExecutor().scheduleWithFixedDelay(send, 0, 50, TimeUnit.MILLISECONDS);
        return new RunningFeature() {};
    }

    /// The controller uses all memory for the object `greedy` while a file of that name is beside
    /// the trigger. It puts the key `halted` if it must leave that object alone.
    @Override
    public List<ControllerSpec> controllers() {
        return List.of(ControllerSpec.atLeader("halting", context -> _ -> {
            try {
                if (Files.exists(Path.of(System.getProperty(TRIGGER)).resolveSibling("greedy"))) {
                    context.workOn("halting/greedy", 1, () -> List.of(new byte[1 << 30]));
                }
            } catch (ObjectHaltedException _) {
                context.member().write(put("halted"), _ -> {});
            }
            return Controller.next(100);
        }));
    }

    /// The cluster refuses the request until all members have said that they have this plug-in.
    private static boolean isAccepted(ProtocolContext context, Command request) {
        return FeatureGate.refusal(request, context.member().store().membership(), Features.stateMachines()) == null;
    }

    private static Command put(String key) {
        return new Command.Put(Bytes.utf8(key), Bytes.utf8("1"), 0, false, false, false);
    }

    /// Overflows the stack.
    @Override
    public ModuleResponse apply(Command.ModuleRequest request, Workspace keys) {
        return keys.revision() > 0 ? apply(request, keys) : new ModuleResponse() {};
    }

    @Override
    public void leaseEnded(long lease, boolean isExpiry, Workspace keys) {
        if (lease == THROWS) {
            throw new IllegalStateException("a defect");
        }
        if (lease == EXHAUSTS_MEMORY) {
            keys.put(Bytes.utf8("large"), Bytes.wrap(new byte[1 << 30]));
        }
        if (lease == HANGS) {
            hang();
        }
    }

    private static void hang() {
        while (true) {
            LockSupport.park();
        }
    }
}
