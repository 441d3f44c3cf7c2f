package io.althing.protocol.consul.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.protocol.consul.ConsulFixture;
import io.althing.protocol.consul.json.CheckJson;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A route, parameter or field that has a meaning in Consul is served or refused, never ignored.
class IgnoredOptionsTest {
    private static final ConsulFixture CONSUL = new ConsulFixture();

    @AfterAll
    static void close() {
        CONSUL.close();
    }

    /// @param request such as `GET kv/a`, then maybe JSON with single quotes
    private static HttpResponse<String> send(String request, String... headers) throws Exception {
        String[] parts = request.split(" ", 3);
        var body = HttpRequest.BodyPublishers.ofString(parts.length > 2 ? parts[2].replace('\'', '"') : "");
        var builder = HttpRequest.newBuilder(CONSUL.uri("/v1/" + parts[1])).method(parts[0], body);
        return CONSUL.send(headers.length == 0 ? builder : builder.headers(headers));
    }

    private static String served(String request, String... headers) throws Exception {
        HttpResponse<String> response = send(request, headers);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        501 | ctl member add     | PUT agent/join/127.0.0.1:1
        501 | ctl member remove  | PUT agent/force-leave/other
        501 | restart            | PUT agent/reload
        501 | each request       | PUT agent/token/default {'Token':'a'}
        501 | coordinates        | PUT coordinate/update {'Node':'a'}
        400 | peer               | GET health/service/web?peer=east
        400 | sameness-group     | GET health/service/web?sameness-group=all
        400 | wan                | PUT agent/join/other?wan=1
        400 | segment            | GET coordinate/nodes?segment=alpha
        400 | connect            | GET query/a/execute?connect=true
        400 | global             | GET operator/usage?global
        400 | service            | PUT event/fire/deploy?service=web
        400 | cas                | PUT kv/a?cas= 1
        400 | max_stale          | GET kv/a?max_stale=soon
        500 | No path            | GET catalog/nodes?datacenter=other
        400 | SidecarService     | PUT agent/service/register {'Name':'a','Connect':{'SidecarService':{}}}
        400 | Chek               | PUT agent/service/register {'Name':'a','Chek':{'TTL':'1s'}}
        400 | Weights.Pasing     | PUT agent/service/register {'Name':'a','Weights':{'Pasing':5}}
        400 | Checks[0].Timout   | PUT agent/service/register {'Name':'a','Checks':[{'TTL':'1s','Timout':'1s'}]}
        400 | Namespace          | PUT agent/service/register {'Name':'a','Namespace':'team'}
        400 | only one           | PUT agent/check/register {'Name':'a','TTL':'9s','TCP':':1','Interval':'1s'}
        400 | only one           | PUT agent/check/register {'Name':'a','AliasNode':'n','TCP':':1'}
        400 | PeerName           | PUT catalog/register {'Node':'a','Address':'b','PeerName':'east'}
        400 | SessionName        | PUT catalog/register {'Node':'a','Check':{'Definition':{'SessionName':'s'}}}
        400 | Service            | PUT catalog/deregister {'Node':'a','Service':'web'}
        400 | Namespace          | PUT session/create {'Namespace':'team'}
        400 | invalid duration   | PUT session/create {'LockDelay':'15'}
        400 | KV.Partition       | PUT txn [{'KV':{'Verb':'set','Key':'a','Partition':'p'}}]
        400 | only one           | PUT txn [{'KV':{'Verb':'set','Key':'a'},'Node':{'Verb':'delete','Node':{}}}]
        400 | Service.Peer       | POST query {'Service':{'Service':'a','Peer':'east'}}
        """)
    void whatIsNotServedIsRefused(int status, String reason, String request) throws Exception {
        HttpResponse<String> response = send(request);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        assertThat(response.body()).contains(reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        GET health/service/web?passing=1&stale=&wait=120000ms&cached=&ns=default&peer=&merge-central-config&_=17
        GET catalog/services?node-meta=a:b&filter=&dc=dc1&partition=default&leader&max_stale=5s
        GET agent/members?segment=_all
        PUT agent/service/register {'Name':'plain','Check':{},'Checks':null,'Connect':{},'Namespace':'default'}
        PUT agent/service/register {'name':'nulls','check':{'ttl':'9s','Script':'','Newer':null,'Args':[]}}
        PUT agent/check/register {'ID':'v','Name':'Vault','Notes':'n','TTL':'5s','Status':'passing','Token':''}
        PUT session/create {'name':'patroni','checks':[],'lockdelay':'0.001s','behavior':'delete','ttl':'15s'}
        PUT catalog/deregister {'Node':'gone','Address':'10.0.0.1','Datacenter':'dc1','ServiceID':'','CheckID':''}
        """)
    void whatChangesNothingIsAccepted(String request) throws Exception {
        served(request);
    }

    @Test
    void headersCountAsTheirParametersDo() throws Exception {
        assertThat(send("PUT kv/a 1", "X-Consul-Namespace", "team").statusCode())
                .isEqualTo(400);
        assertThat(served("GET agent/metrics", "Accept", "application/openmetrics-text;version=1.0.0"))
                .contains("consul_state_nodes{datacenter=\"dc1\"} ");
        served("PUT agent/service/register {'Name':'text'}");
        assertThat(served("GET agent/health/service/name/text", "Accept", "text/plain"))
                .isEqualTo("passing");
    }

    @Test
    void aNodeKeepsItsLocality() throws Exception {
        served("PUT catalog/register {'Node':'placed','Address':'a','Locality':{'Region':'eu','Zone':'eu-1'}}");
        assertThat(served("GET catalog/node/placed"))
                .contains("\"Meta\":{},\"Locality\":{\"Region\":\"eu\",\"Zone\":\"eu-1\"}");
    }

    /// Consul's client for Go does not encode the slash.
    @Test
    void theNameOfAServiceMayHaveASlash() throws Exception {
        served("PUT agent/service/register {'Name':'shop/cart'}");
        assertThat(served("GET health/service/shop/cart")).contains("shop/cart");
        assertThat(served("GET catalog/service/shop/cart")).contains("shop/cart");
    }

    @Test
    void replacingChecksNeedsNoValue() throws Exception {
        served("PUT agent/service/register {'Name':'replaced','Check':{'TTL':'1h'}}");
        served("PUT agent/service/register?replace-existing-checks {'Name':'replaced'}");
        assertThat(served("GET health/checks/replaced")).isEqualTo("[]");
    }

    @Test
    void anEventReachesOnlyTheNodesOfItsFilter() throws Exception {
        served("PUT catalog/register {'Node':'web-1','Address':'10.0.0.1'}");
        served("PUT event/fire/restart?node=%5Eweb-");
        assertThat(served("GET event/list?name=restart")).isEqualTo("[]");
        assertThat(served("GET event/list?name=restart&agent-node=web-1")).contains("restart");
    }

    /// Without an index, a client that waits for a change asks again without a pause.
    @Test
    void emptyListsOfGatewaysHaveAnIndex() throws Exception {
        assertThat(send("GET health/ingress/web").headers().firstValue("X-Consul-Index"))
                .isPresent();
        assertThat(send("GET catalog/gateway-services/web").headers().firstValue("X-Consul-Index"))
                .isPresent();
    }

    @Test
    void aLimitForTheAgeIsKeptByAskingTheLeader() throws Exception {
        assertThat(send("GET catalog/nodes?stale&max_stale=1s").headers().firstValue("X-Consul-Effective-Consistency"))
                .hasValue("leader");
    }

    @Test
    void theAgentOfANodeLearnsAllOptionsOfACheck() throws Exception {
        served("PUT catalog/register {'Node':'runner','Address':'10.0.0.1'}");
        served("PUT agent/service/register?agent-node=runner {'Name':'api','Check':{'HTTP':'http://ann:s3cret@a/',"
                + "'Interval':'1s','DisableRedirects':true,'OutputMaxSize':9,"
                + "'FailuresBeforeWarning':0,'FailuresBeforeCritical':3}}");
        var listed = CONSUL.json("/v1/health/node/runner").getAsJsonArray().get(0);
        var definition = CheckJson.parseForCatalog(JsonFields.of(JsonFields.parse(listed.toString()), ""), "runner")
                .definition();
        assertThat(definition.options()).containsEntry("disable-redirects", "true");
        assertThat(definition.outputBytesMax()).isEqualTo(9);
        assertThat(definition.failuresBeforeWarning()).isEqualTo(3);
        assertThat(definition.target()).isEqualTo("http://ann:s3cret@a/");
        assertThat(served("GET health/service/api")).doesNotContain("s3cret");
    }

    @Test
    void theCredentialsOfACheckThatMembersRunAreNeverShown() throws Exception {
        served("PUT agent/service/register {'Name':'login','Check':{'HTTP':'http://ann:s3cret@a/','Interval':'1h',"
                + "'Header':{'Authorization':['s3cret']},'Body':'s3cret'}}");
        for (String path : new String[] {"health/service/login", "health/checks/login", "agent/checks"}) {
            assertThat(served("GET " + path)).contains("http://***@a/").doesNotContain("s3cret");
        }
    }

    @Test
    void aReportIsCutToTheSizeOfItsCheck() throws Exception {
        served("PUT agent/check/register {'Name':'short','TTL':'1h','OutputMaxSize':3}");
        served("PUT agent/check/pass/short?note=abcdef");
        assertThat(served("GET agent/checks")).contains("\"Output\":\"abc\"");
    }
}
