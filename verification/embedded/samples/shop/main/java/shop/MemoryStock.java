package shop;

import org.apache.seata.rm.tcc.api.BusinessActionContext;
import org.apache.seata.rm.tcc.api.BusinessActionContextParameter;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.stereotype.Service;

/** Records the orders that the coordinator has committed. */
@Service
public class MemoryStock implements Stock {
    static final Set<Object> COMMITTED = ConcurrentHashMap.newKeySet();

    /** Seata 1 reads the parameter's annotation from the interface, and Seata 2 from here. */
    @Override
    public boolean reserve(@BusinessActionContextParameter(paramName = "order") String order) {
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
