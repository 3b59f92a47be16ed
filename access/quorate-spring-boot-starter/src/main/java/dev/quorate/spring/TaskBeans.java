package dev.quorate.spring;

import dev.quorate.entity.TaskHandler;
import dev.quorate.entity.Tasks;
import dev.quorate.internal.entity.wire.OutboxHost;
import dev.quorate.node.Quorate;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.ResolvableType;

/// Registers the beans that are [TaskHandler]s or [Tasks]. That follows the creation of all beans,
/// so they may depend on the node.
///
/// It ends the tasks before Spring stops or destroys the beans that they use. Otherwise a task
/// could commit a refusal that only the shutdown has caused.
final class TaskBeans
        implements SmartInitializingSingleton,
                ApplicationListener<ContextClosedEvent>,
                SmartLifecycle,
                AutoCloseable {
    static final String NAME = "quorateTasks";

    /// It stops after the web server, whose requests may wait for tasks.
    private static final int PHASE = SmartLifecycle.DEFAULT_PHASE - 4_096;

    private final Quorate node;
    private final ConfigurableApplicationContext context;
    private final ConfigurableListableBeanFactory beans;
    private volatile boolean hasTasks;
    private volatile boolean isClosing;

    TaskBeans(Quorate node, ConfigurableApplicationContext context) {
        this.node = node;
        this.context = context;
        beans = context.getBeanFactory();
    }

    @Override
    public void afterSingletonsInstantiated() {
        Tasks all = beans.getBeanProvider(Tasks.class).stream().reduce(Tasks.of(), Tasks::and);
        for (String name : beans.getBeanNamesForType(Tasks.class)) {
            beans.registerDependentBean(name, NAME);
        }
        for (String name : beans.getBeanNamesForType(TaskHandler.class)) {
            beans.registerDependentBean(name, NAME);
            all = withHandler(all, name);
        }
        if (!all.byName().isEmpty()) {
            node.register(all);
            hasTasks = true;
        }
    }

    @SuppressWarnings("unchecked") // the class is the handler's type argument
    private Tasks withHandler(Tasks tasks, String name) {
        TaskHandler<Object> handler = beans.getBean(name, TaskHandler.class);
        Class<?> type = taskOf(ResolvableType.forClass(AopUtils.getTargetClass(handler)));
        if (type == null && beans.containsBeanDefinition(name)) {
            type = taskOf(beans.getMergedBeanDefinition(name).getResolvableType());
        }
        if (type == null) {
            throw new IllegalStateException(
                    "the bean "
                            + name
                            + " does not name its task: declare it as TaskHandler<YourTask>");
        }
        // a mock answers the default methods with 0 and null
        boolean isMock = handler.concurrency() == 0 && Objects.isNull(handler.retryPolicy());
        return tasks.on(type, isMock ? handler::run : handler);
    }

    private static @Nullable Class<?> taskOf(ResolvableType handler) {
        Class<?> type = handler.as(TaskHandler.class).resolveGeneric(0);
        return Object.class.equals(type) ? null : type;
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (event.getApplicationContext().equals(context)) {
            isClosing = true;
        }
    }

    @Override
    public void start() {}

    /// A context that is only paused keeps its tasks, because they cannot be started again.
    @Override
    public void stop() {
        if (isClosing) {
            close();
        }
    }

    @Override
    public boolean isRunning() {
        return hasTasks;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }

    /// After a failed start, Spring calls only this.
    @Override
    public void close() {
        if (hasTasks) {
            hasTasks = false;
            node.internal().entityClient().outbox().ifPresent(OutboxHost::drain);
        }
    }
}
