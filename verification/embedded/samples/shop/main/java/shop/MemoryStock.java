package shop;

import org.apache.seata.rm.tcc.api.BusinessActionContext;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.stereotype.Service;

/** Records the orders that the coordinator has committed. */
@Service
public class MemoryStock implements Stock {
    static final Set<Object> COMMITTED = ConcurrentHashMap.newKeySet();

    @Override
    public boolean reserve(String order) {
        return true;
    }

    @Override
    public boolean commit(BusinessActionContext context) {
        COMMITTED.add(context.getActionContext("order"));
        return true;
    }

    @Override
    public boolean rollback(BusinessActionContext context) {
        return true;
    }
}
