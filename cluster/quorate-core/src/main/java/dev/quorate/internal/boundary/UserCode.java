package dev.quorate.internal.boundary;

import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Calls the application's code. That code may throw any [Throwable], because other JVM languages
/// have no checked exceptions, and may leave its thread interrupted. Neither passes this class
/// unnoticed. Thread-safe.
public final class UserCode implements BiConsumer<String, Throwable> {
    /// For machines outside a node: reports nothing.
    public static final UserCode UNREPORTED = of((_, _) -> {});

    private final BooleanSupplier takeInterrupt;
    private final BiConsumer<String, Throwable> reports;

    /// @param takeInterrupt clears the interrupt flag of the calling thread, and returns it
    /// @param reports receives each event with its cause, for the log and for `health`
    public UserCode(BooleanSupplier takeInterrupt, BiConsumer<String, Throwable> reports) {
        this.takeInterrupt = takeInterrupt;
        this.reports = reports;
    }

    /// The boundary that a node has passed to a machine as its log, or else one that only reports
    /// to that log.
    public static UserCode of(BiConsumer<String, Throwable> log) {
        return log instanceof UserCode own ? own : new UserCode(() -> false, log);
    }

    /// The same boundary, with the name of an object after each event.
    public UserCode in(Object where) {
        return new UserCode(takeInterrupt, (event, cause) -> accept(event + " in " + where, cause));
    }

    /// Calls code on a thread of Quorate, which is not interrupted afterwards.
    ///
    /// @param place names the code, such as `a transaction body`
    /// @param onFailure gives the result after an exception, and [reports][#accept] it unless it is
    ///   part of the code's contract
    public <T extends @Nullable Object> T call(
            String place, Supplier<T> code, Function<Throwable, T> onFailure) {
        try {
            return code.get();
        } catch (CallDetached detached) {
            throw detached;
        } catch (Throwable failure) {
            clearInterrupt(place);
            return onFailure.apply(failure);
        } finally {
            clearInterrupt(place);
        }
    }

    /// Like [#call], for code without a result.
    public void run(String place, Runnable code, Consumer<Throwable> onFailure) {
        try {
            code.run();
        } catch (CallDetached detached) {
            throw detached;
        } catch (Throwable failure) {
            clearInterrupt(place);
            onFailure.accept(failure);
        } finally {
            clearInterrupt(place);
        }
    }

    /// Runs code whose failure is only reported.
    public void run(String place, Runnable code) {
        run(place, code, failure -> failed(place, failure));
    }

    /// Clears and reports an interrupt, which would close the next file that the thread uses.
    public void clearInterrupt(String place) {
        if (takeInterrupt.getAsBoolean()) {
            accept(
                    "Interrupt cleared after " + place,
                    new InterruptedException("the code has left its thread interrupted"));
        }
    }

    /// Reports an exception of the code at a place.
    public void failed(String place, Throwable failure) {
        accept("Exception in " + place, failure);
    }

    /// Reports an event.
    @Override
    public void accept(String event, Throwable cause) {
        reports.accept(event, cause);
    }

    /// Throws a failure again if it depends on this JVM's heap, stack or class path. Other replicas
    /// may not have it, so it must not become a result.
    public static void requireDeterministic(Throwable failure) {
        if (failure instanceof VirtualMachineError || failure instanceof LinkageError) {
            throw (Error) failure;
        }
    }

    /// The class and message of an exception; only the class if `getMessage` throws.
    public static String describe(Throwable failure) {
        try {
            DamagedData damage = DamagedData.in(failure);
            return damage == null
                    ? failure.toString()
                    : damage.getMessage() + "; `quorate health` names the repair";
        } catch (Throwable _) {
            return failure.getClass().getName();
        }
    }
}
